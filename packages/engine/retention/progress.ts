import { timesOf } from '@tradewind/declaration/retention/period.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Duration } from '@tradewind/messages/duration.ts';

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
  const [oldest] = reached > 0 ? [] : await store.readAll(0, 1, { inBackground: true });
  const since = reached || (oldest ? Date.parse(oldest.event.time) : now);
  return Math.max(0, now - timesOf(retention).periodMs - since);
}

/** The retention with which a service has last started. No pass deletes by a shorter one. */
export const startedPeriod = new TypedLevels<Duration | undefined>('retentionPeriod', undefined);
