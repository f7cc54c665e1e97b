import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { timesOf } from '../period.ts';

const PAGE = 1_000;

/** How far the job of retention has searched a store. */
export interface RetentionProgress {
  /** The position up to which each event was looked at when it became old. */
  scanned: number;
  /** The position of a slow second round, which finds what has become due without a new event. */
  swept: number;
  /** The ids whose workers' streams are still to be deleted, if the job was killed. */
  pending: string[];
  /** The horizon of the last pass that came to its end, in epoch milliseconds. */
  reached: number;
  /** For each cause by which old data stays, the position of one such event. Each pass looks at these again. */
  left?: number[];
  /** Set by a recovery that has repeated deletions, until a pass has deleted the receipts to which only the deleted sagas led. */
  hasStrayReceipts?: boolean;
}

export const retentionProgress = new TypedLevels<RetentionProgress>('retentionProgress', {
  scanned: 0,
  swept: 0,
  pending: [],
  reached: 0,
});

/** Returns for how many milliseconds the job should have looked at a store's oldest data already. */
export async function readOverdueMs(store: EventStore, retention: Duration | undefined, now: number): Promise<number> {
  const { reached } = (await retentionProgress.read(store)).data;
  return Math.max(0, now - timesOf(retention).periodMs - (reached || (await readOldestTime(store, now))));
}

/** Returns the time of a store's first event, by its writer's clock or the database's, whichever is earlier. Dates in the future do not count. */
export async function readOldestTime(store: EventStore, now: number): Promise<number> {
  for (let after = 0; ;) {
    const page = await store.readAll(after, after === 0 ? 1 : PAGE, { inBackground: true });
    const last = page.at(-1);
    if (!last) return now;
    const stored = (await store.findStoredTimes?.(page.map(({ event }) => placeOf(event)))) ?? [];
    const oldest = Math.min(...page.flatMap(({ event }, at) => [Date.parse(event.time), stored[at] ?? Infinity]));
    if (oldest <= now) return oldest;
    after = last.position;
  }
}

export function placeOf({ subject: stream, streamversion: version = 0 }: Envelope): {
  stream: string;
  version: number;
} {
  return { stream, version };
}
