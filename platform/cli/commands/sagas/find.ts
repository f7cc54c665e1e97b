import { findIncidents } from '@tradewind/console/incidents/find.ts';
import type { Incident } from '@tradewind/console/incidents/incident.ts';
import { observeParts, readReadiness } from '@tradewind/console/incidents/observe.ts';
import { findSagaCause, type SagaCause } from '@tradewind/console/incidents/saga-cause.ts';
import { serviceOf } from '@tradewind/console/incidents/words.ts';
import { partsIn } from '@tradewind/console/system-parts.ts';
import { fetchLastErrors, type LastError } from '@tradewind/core/sagas/inspection/last-errors.ts';
import type { SagaStory, SagaSummary } from '@tradewind/core/sagas/inspection/schemas.ts';
import { scopedId, scopedTarget, tenantOf, unscopedId } from '@tradewind/messages/tenant.ts';
import { Option } from 'commander';
import { refusalFrom, Refused, toGet, type OperatorApi } from '../../api.ts';
import { tenantOption } from '../../command-help.ts';
import { suggest } from '../../completion/suggest.ts';
import { hintAtForm, reasonIn, withHint } from '../../id-hints.ts';
import { unknownName, type ServedRoute } from '../../served-routes.ts';
import { UserError, type CommandContext } from '../../terminal.ts';

/** A saga with the last errors of the commands that it waits for, and their first cause, which may lie at a child. */
export type WithErrors<Saga extends SagaSummary> = Saga &
  Pick<SagaCause, 'child'> & { lastErrors?: LastError[]; cause?: Incident };

export const sagaOption = ({ system }: CommandContext) =>
  suggest(new Option('--saga <name>', 'only sagas with this name'), system.names.sagas);

export const sagaTenantOption = () => tenantOption('the tenant of the saga; the same as writing its id as TENANT/ID');

/** Returns a saga's id as `TENANT/ID`, if `--tenant` is given. @throws UserError */
export function scopeId<Id extends string | undefined>(id: Id, { tenant }: { tenant?: string }): Id | string {
  if (tenant === undefined) return id;
  if (id === undefined) throw new UserError('--tenant needs the id of a saga: a filter applies to all tenants');
  if ((tenantOf(id) ?? tenant) !== tenant)
    throw new UserError(`${id} is not of the tenant ${tenant}: leave out --tenant`);
  return scopedId(tenant, unscopedId(id));
}

export function kindsIn(routes: ServedRoute[], saga: string | undefined): string[] {
  const { sagas: names } = partsIn(routes);
  if (saga !== undefined && !names.includes(saga)) throw unknownName('saga', saga, names);
  return saga === undefined ? names : [saga];
}

/**
 * Fetches a saga's history by id.
 * @throws UserError unless exactly one of the kinds has a saga of that id.
 */
export async function findStory(api: OperatorApi, kinds: string[], id: string): Promise<SagaStory> {
  const reasons = new Set<string>();
  const ask = (kind: string, query: { optional?: string }) =>
    api
      .send({ method: 'GET', path: scopedTarget(id, (own) => `/sagas/${kind}/${own}`, query) })
      .then((reply) => {
        if (reply.status >= 400) throw refusalFrom(reply);
        return reply.status === 204 ? [] : [reply.body as SagaStory];
      })
      .catch(async (error: unknown) => {
        if (!(error instanceof Refused && error.status === 404)) throw await withHint(api, id, error);
        reasons.add(reasonIn(error));
        return [];
      });
  const askAll = async (query: { optional?: string }) =>
    (await Promise.all(kinds.map((kind) => ask(kind, query)))).flat();
  // A miss of one kind is no failed request while another has the saga. Only a refusal says why none has it.
  const found = kinds.length > 1 ? await askAll({ optional: 'true' }) : [];
  const [story, ...others] = found.length > 0 ? found : await askAll({});
  if (!story) {
    const why = [...reasons].sort().join('') || (await hintAtForm(api, id));
    throw new UserError(
      `there is no ${kinds.join(' or ') || 'saga'} ${JSON.stringify(id)} (saga-unknown)${why && '.'}${why}`,
    );
  }
  if (others.length === 0) return story;
  const names = [story, ...others].map(({ name }) => name);
  throw new UserError(`several sagas have this id: say which with --saga ${names.join(' or ')}`);
}

export async function withLastErrors<Saga extends SagaSummary>(
  api: OperatorApi,
  saga: Saga,
): Promise<WithErrors<Saga>> {
  const lastErrors = await fetchLastErrors(saga, toGet(api));
  return { ...saga, ...(lastErrors.length > 0 && { lastErrors }) };
}

/** Adds to a waiting saga its last errors, and the incident that is their first cause. */
export async function withCause(
  api: OperatorApi,
  story: SagaStory,
  routes: ServedRoute[],
): Promise<WithErrors<SagaStory>> {
  if (!story.waits) return story;
  const get = toGet(api);
  const { withWorkers, groups } = partsIn(routes);
  // The parked answer may be that of a child, which is a saga of the same service.
  const waitsForChild = story.waits.some((wait) => wait.for === 'child');
  const concerned = groups.filter((group) =>
    waitsForChild ? serviceOf(group) === serviceOf(story.group ?? '') : group === story.group,
  );
  const [readiness, observed] = await Promise.all([
    api.send({ method: 'GET', path: '/health/ready' }).catch(() => undefined),
    observeParts(get, { withWorkers, groups: concerned }),
  ]);
  const incidents = findIncidents({ ...(readiness && readReadiness(readiness.body)), ...observed }, Date.now());
  const { incident: cause, lastErrors, child } = await findSagaCause(story, incidents, get);
  return { ...story, ...(lastErrors.length > 0 && { lastErrors }), ...(cause && { cause }), ...(child && { child }) };
}
