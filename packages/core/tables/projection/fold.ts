import type { LogRecord } from '@tradewind/log/port.ts';
import type { Personal } from '../../privacy/personal-data.ts';
import type { CheckTenants } from '../../views/consumer/deleted-tenants.ts';
import { parkingKey } from '../../views/consumer/fold-or-park.ts';
import { streamVersionOf, streamsExpiredBy } from '../../views/fold/changes.ts';
import type { Progress, TableStore, TableTransaction } from '../port.ts';
import type { Projection } from './definition.ts';
import { isErasure, type Effect, type Effects, type Expired } from './effects.ts';
import { KeptEvents, type Keeping } from './kept-events.ts';
import type { TopicEvent } from './kept-keys.ts';
import { UserCalls } from './user-calls.ts';

export interface Folding {
  projection: Projection;
  effects: Effects;
  store: TableStore;
  personal?: Pick<Personal, 'sealAll' | 'openAll'> | undefined;
  checkTenants?: CheckTenants | undefined;
}

export interface Folded {
  /** The new version of each stream, which must be stored in the same commit. */
  streams: Map<string, number>;
  /** How many records were taken, for how many the user's code ran, and how many had been folded before. */
  count: number;
  applied: number;
  duplicates: number;
}

export interface Event extends TopicEvent {
  /** In a rebuild: what the event names, and has expired since. Its handler may bring those rows back, so they are removed again. */
  outlived?: Expired[];
}

interface Due {
  effect: Effect;
  event: Event;
  /** Whether the event is kept if it finds no row. */
  mayWait: boolean;
}

/**
 * Runs the user's code for each of these events that has not taken effect yet. The transaction must have the projection's lock.
 * @throws CodedError `projection-invalid` · `tables-unavailable`, or what the user's code throws
 */
export async function foldEvents(
  folding: Folding,
  transaction: TableTransaction,
  events: readonly Event[],
): Promise<Folded> {
  const { projection, effects, store } = folding;
  const progress = store.progressOf(projection.name, transaction);
  const { fresh, streams } = await withoutRepeats(progress, events);
  const due = fresh.flatMap((event) => {
    const { envelope, outlived = [] } = event;
    const own = [effects.of(envelope), effects.removalOf(envelope, outlived)].filter(({ type }) => type !== 'none');
    return own.map((effect) => ({ effect, event, mayWait: own.length === 1 && effects.hasHandler(envelope) }));
  });
  if (due.length > 0) await runEffects(folding, transaction, due);
  await folding.checkTenants?.(fresh);
  return { streams, count: events.length, applied: due.length, duplicates: events.length - fresh.length };
}

async function runEffects(folding: Folding, transaction: TableTransaction, due: Due[]): Promise<void> {
  const { projection, effects, store, personal } = folding;
  const progress = store.progressOf(projection.name, transaction);
  const calls = await UserCalls.open(folding, transaction);
  await calls.lookUpErasures(due.map(({ effect }) => effect));
  const effectOf = new Map<TopicEvent, Effect>(due.map(({ event, effect }) => [event, effect]));
  // A projection without `erase` reads no personal value.
  const sealer = projection.definition.erase && personal;
  const keeping: Keeping = {
    store: progress.kept,
    handle: async (event) => calls.run(effectOf.get(event) ?? (await calls.effectOfKept(event.envelope))),
    blank: (envelope) => effects.blank(envelope),
    conceal: async (envelope) => (await sealer?.sealAll([envelope]))?.[0] ?? effects.blank(envelope),
    reveal: async (envelope) => (await sealer?.openAll([envelope]))?.[0] ?? envelope,
  };
  const kept = await KeptEvents.open(keeping, [...effectOf.keys()]);
  for (const { effect, event, mayWait } of due) {
    if (mayWait) await kept.handle(event);
    else await calls.run(effect);
  }
  await calls.checkWritten();
}

async function withoutRepeats(progress: Progress, events: readonly Event[]) {
  const known = await progress.versionsOf(events.map((event) => placeOf(event).stream));
  const streams = new Map<string, number>();
  const fresh: Event[] = [];
  for (const event of events) {
    const { stream, version } = placeOf(event);
    if (version <= (streams.get(stream) ?? known.get(stream) ?? 0)) continue;
    streams.set(stream, version);
    for (const expired of streamsExpiredBy(event)) streams.set(expired, 0);
    fresh.push(event);
  }
  return { fresh, streams };
}

/** All erasures of a service are in one stream. They need no order, so each counts as a stream of its own. */
function placeOf(event: Event) {
  const { stream, version } = streamVersionOf(event);
  return isErasure(event.envelope) ? { stream: `${stream}#${event.envelope.id}`, version: 1 } : { stream, version };
}

/** Returns the key by which records wait behind a parked one. An erasure that fails holds up no other. */
export function orderKey(record: LogRecord): string {
  return parkingKey(record) + (isErasure(record.envelope) ? `#${record.envelope.id}` : '');
}
