import { fetchLastErrors, type LastError } from '@tradewind/core/sagas/inspection/last-errors.ts';
import type { SagaStory, SagaSummary } from '@tradewind/core/sagas/inspection/schemas.ts';
import { scopedTarget } from '@tradewind/messages/tenant.ts';
import { findCertainHolder, findLikelyHolder } from './holder.ts';
import type { Incident } from './incident.ts';
import type { Get } from './observe.ts';

// A browser can import this file.

/** A saga's children are followed this deep, and this many of them at each depth. */
const MAX_DEPTH = 3;
const MAX_CHILDREN = 3;

/** Why a saga does not go on. */
export interface SagaCause {
  /** The incident whose cure lets the saga go on. */
  incident?: Incident | undefined;
  lastErrors: LastError[];
  /** The child at which the cause lies, if it is not the saga's own. */
  child?: { name: string; id: string };
}

type Asked = SagaSummary & Pick<SagaStory, 'group'>;

/** Follows what a saga waits for back to the first cause: through the step that it undoes, and through its children. */
export async function findSagaCause(saga: Asked, incidents: Incident[], get: Get, depth = 0): Promise<SagaCause> {
  const lastErrors = await fetchLastErrors(saga, get);
  const incident = findHeldBy(saga, incidents) ?? (await confirmLikely(saga, lastErrors, incidents, get));
  if (explains({ incident, lastErrors }) || depth === MAX_DEPTH) return { incident, lastErrors };
  for (const child of childrenOf(saga)) {
    const story = await get<SagaStory>(scopedTarget(child.id, (own) => `/sagas/${child.name}/${own}`));
    const cause = story && (await findSagaCause(story, incidents, get, depth + 1));
    if (cause && (explains(cause) || story.failure)) return { child, ...cause };
  }
  return { lastErrors };
}

function explains({ incident, lastErrors }: SagaCause): boolean {
  return incident !== undefined || lastErrors.length > 0;
}

/** Returns the incident that stops a saga, as far as that can be told without a request. */
export function findHeldBy({ waits = [], needsOperator }: SagaSummary, incidents: Incident[]): Incident | undefined {
  const concerned = waits.filter(({ step }) => !needsOperator || step === needsOperator.step);
  return concerned.map((wait) => findCertainHolder(wait, incidents)).find(Boolean);
}

/** An incident that stops only some sagas counts if this one's command or event is among them. */
async function confirmLikely(saga: Asked, lastErrors: LastError[], incidents: Incident[], get: Get) {
  const { id, group, waits = [] } = saga;
  if (lastErrors.some(({ isDead }) => isDead)) {
    const ofDead = incidents.filter(({ kind }) => kind === 'dead-letters');
    return waits.map((wait) => findLikelyHolder(wait, group, ofDead)).find(Boolean);
  }
  const parked = incidents.find(({ kind, subject }) => kind === 'parked-events' && subject === group);
  if (!parked || waits.length === 0) return undefined;
  const query = new URLSearchParams({ state: 'parked', key: id, limit: '1' });
  const own = await get<{ records: unknown[] }>(`/parked/${group}?${query.toString()}`);
  return own?.records.length ? parked : undefined;
}

function childrenOf({ waits = [] }: SagaSummary): { name: string; id: string }[] {
  return waits
    .filter((wait) => wait.for === 'child')
    .slice(0, MAX_CHILDREN)
    .map(({ saga = '' }) => ({ name: saga.slice(0, saga.indexOf(' ')), id: saga.slice(saga.indexOf(' ') + 1) }));
}
