import type { LogRecord } from '@tradewind/log/port.ts';
import type { CheckTenants } from '../../views/consumer/deleted-tenants.ts';
import { parkingKey } from '../../views/consumer/fold-or-park.ts';
import { streamVersionOf, streamsExpiredBy } from '../../views/fold/changes.ts';
import { tableErrors } from '../errors.ts';
import type { Progress, TableStore, TableTransaction } from '../port.ts';
import type { Projection } from './definition.ts';
import { isErasure, type Call, type Effect, type Effects, type Expired } from './effects.ts';

export interface Folding {
  projection: Projection;
  effects: Effects;
  store: TableStore;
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

export interface Event extends Pick<LogRecord, 'topic' | 'envelope'> {
  /** In a rebuild: what the event names, and has expired since. Its handler may bring those rows back, so they are removed again. */
  outlived?: Expired[];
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
  const due = fresh
    .flatMap(({ envelope, outlived = [] }) => [effects.of(envelope), effects.removalOf(envelope, outlived)])
    .filter(({ type }) => type !== 'none');
  const erased = await progress.erasedAmong(due.flatMap((each) => (each.type === 'event' ? each.subjects : [])));
  const run = ({ tenant, run: work }: Call) => transaction.runFor(tenant, work);
  const { written } = store.contentsIn(transaction);
  let excused: string[] = [];
  for (const effect of due) {
    if (effect.type === 'event') await run(effect.toCall(erased));
    if (effect.type === 'erasure') await progress.addErasure(effect.subject).then(() => erased.add(effect.subject));
    // An event may follow its person's erasure, and bring back a row that `erase` has deleted.
    for (const subject of subjectsOf(effect).filter((each) => erased.has(each))) {
      checkWritten(projection, await written(), excused);
      await run(effects.erasureOf(subject));
      // `erase` may write any table.
      excused = await written();
    }
  }
  if (due.length > 0) checkWritten(projection, await written(), excused);
  await folding.checkTenants?.(fresh);
  return { streams, count: events.length, applied: due.length, duplicates: events.length - fresh.length };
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

function subjectsOf(effect: Effect): string[] {
  if (effect.type === 'none') return [];
  return effect.type === 'event' ? effect.subjects : [effect.subject];
}

/** A rebuild would repeat a write to a table that it does not empty. */
function checkWritten({ name, definition }: Projection, written: string[], excused: string[]): void {
  const stray = written.find((table) => ![...definition.fills, ...excused].includes(table));
  if (stray)
    throw tableErrors.error(
      'projection-invalid',
      `the projection ${name} writes to ${stray}, which is not in its "fills"`,
    );
}
