import { fetchLastErrors, type LastError } from '@tradewind/core/sagas/inspection/last-errors.ts';
import type { SagaStory, SagaSummary } from '@tradewind/core/sagas/inspection/schemas.ts';
import { scopedId, scopedTarget, tenantOf, unscopedId } from '@tradewind/messages/tenant.ts';
import { Option } from 'commander';
import { Refused, type OperatorApi } from '../../api.ts';
import { tenantOption } from '../../command-help.ts';
import { suggest } from '../../completion/suggest.ts';
import { hintAtForm, reasonIn, withHint } from '../../id-hints.ts';
import { unknownName, type ServedRoute } from '../../served-routes.ts';
import { partsIn } from '../../system-names.ts';
import { UserError, type CommandContext } from '../../terminal.ts';

/** A saga with the last errors of the commands that it waits for. */
export type WithErrors<Saga extends SagaSummary> = Saga & { lastErrors?: LastError[] };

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
  const asked = kinds.map((kind) =>
    api
      .request<SagaStory>({ method: 'GET', path: scopedTarget(id, (own) => `/sagas/${kind}/${own}`) })
      .catch(async (error: unknown) => {
        if (!(error instanceof Refused && error.status === 404)) throw await withHint(api, id, error);
        reasons.add(reasonIn(error));
        return [];
      }),
  );
  const [story, ...others] = (await Promise.all(asked)).flat();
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

/** Adds the last errors to a saga. A service that is down must not hold up the command, so it is asked only once. */
export async function withLastErrors<Saga extends SagaSummary>(
  api: OperatorApi,
  saga: Saga,
): Promise<WithErrors<Saga>> {
  api.stopRetrying();
  const lastErrors = await fetchLastErrors(saga, (path) => api.request({ method: 'GET', path }));
  return { ...saga, ...(lastErrors.length > 0 && { lastErrors }) };
}
