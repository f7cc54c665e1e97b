import type { PastState } from '@tradewind/core/aggregates/runtime/past-state.ts';
import type { Outline } from '@tradewind/core/parts/outline-types.ts';
import type { SagaStory } from '@tradewind/core/sagas/inspection/schemas.ts';
import { scopedTarget, tenantOf, unscopedId } from '@tradewind/messages/tenant.ts';
import type { TraceView } from '../../traces/store.ts';
import { AGGREGATES_PATH, href, toQuery } from '../address.ts';
import { ApiProblem, ask, call } from '../api.ts';
import { countOf } from '../format.ts';

const OPTIONAL = { optional: 'true' };
/** The query parameter by which the operators' route finds one row. */
export const ROW_KEY = 'row.key';

/** Something that has the id of a search. */
export interface Hit {
  kind: 'saga' | 'aggregate' | 'view' | 'trace';
  name: string;
  address: string;
  summary: string;
}

export interface Found {
  hits: Hit[];
  /** The parts whose services did not answer. */
  silent: string[];
}

/** @returns undefined if this kind has no saga with the id */
export function findSaga(name: string, id: string): Promise<SagaStory | undefined> {
  return call(
    'GET',
    scopedTarget(id, (own) => `/sagas/${name}/${own}`, OPTIONAL),
  );
}

/** Asks each saga, aggregate and view, and the traces, for an id. Each answers from an index. */
export async function findById(system: Outline, id: string): Promise<Found> {
  const asked = [...listLookups(system, id), { name: 'the traces', look: () => lookForTrace(id) }];
  const silent: string[] = [];
  const answers = asked.map(({ name, look }) =>
    look().catch((error: unknown) => {
      // A part refuses a text that cannot be one of its ids.
      if (!(error instanceof ApiProblem && error.status < 500)) silent.push(name);
      return undefined;
    }),
  );
  return { hits: (await Promise.all(answers)).filter((hit) => hit !== undefined), silent };
}

function listLookups({ sagas, services, views, hasTenants, firstTenant }: Outline, id: string) {
  const lacksTenant = hasTenants && firstTenant === undefined && tenantOf(id) === undefined;
  if (lacksTenant) return [];
  const aggregates = services.flatMap(({ name: service, parts }) =>
    parts.filter(({ kind }) => kind === 'aggregate').map(({ name }) => `${service}.${name}`),
  );
  const withRows = views.filter(({ tables }) => !tables).map(({ service, name }) => `${service}.${name}`);
  // A view's key may have a slash, which the id of a stream has only after its tenant.
  const row = hasTenants ? { tenant: tenantOf(id), key: unscopedId(id) } : { key: id };
  const ofStreams = [
    ...sagas.map(({ name }) => ({ name, look: () => lookForSaga(name, id) })),
    ...aggregates.map((name) => ({ name, look: () => lookForAggregate(name, id) })),
  ];
  return [
    ...(row.key.includes('/') ? [] : ofStreams),
    ...withRows.map((name) => ({ name, look: () => lookForRow(name, row) })),
  ];
}

async function lookForSaga(name: string, id: string): Promise<Hit | undefined> {
  const story = await findSaga(name, id);
  if (!story) return undefined;
  const summary = story.steps.length > 0 ? `${story.state}, at ${story.steps.join(', ')}` : story.state;
  return { kind: 'saga', name, address: href(['sagas', name, id]), summary };
}

async function lookForAggregate(name: string, id: string): Promise<Hit | undefined> {
  const path = scopedTarget(id, (own) => `/aggregates/${name}/${own}`, { ...OPTIONAL, at: '0' });
  const past = await call<PastState | undefined>('GET', path);
  return (
    past && {
      kind: 'aggregate',
      name,
      address: href([AGGREGATES_PATH, name, id]),
      summary: countOf(past.latest, 'event'),
    }
  );
}

async function lookForRow(
  name: string,
  { tenant, key }: { tenant?: string | undefined; key: string },
): Promise<Hit | undefined> {
  const query = { tenant, [ROW_KEY]: key };
  const { items } = await call<{ items: unknown[] }>('GET', `/views/${name}/rows${toQuery(query)}`);
  if (items.length === 0) return undefined;
  return { kind: 'view', name, address: href(['views', name], query), summary: JSON.stringify(items[0]) };
}

async function lookForTrace(id: string): Promise<Hit | undefined> {
  const { spans } = await ask<TraceView>(`traces/${encodeURIComponent(id)}`);
  if (spans.length === 0) return undefined;
  const { error } = spans.find((span) => span.error !== undefined) ?? {};
  const summary = countOf(spans.length, 'span') + (error === undefined ? '' : `, failed: ${error}`);
  return { kind: 'trace', name: '', address: href(['traces', id]), summary };
}
