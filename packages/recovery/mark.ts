import type { EventStore, RecoveredBatch } from '@tradewind/event-store/port.ts';
import type { Debts } from './events/levels.ts';
import type { LostWrites } from './events/lost-writes.ts';

const LEVEL = 'recovery:mark';

/**
 * The record of recoveries that a store keeps. It commits with each batch of events, so that a recovery can be resumed.
 */
export interface Mark {
  /**
   * Set from the first write of a recovery until its end. `since` is `DatabaseReport.since`; both are epoch
   * milliseconds.
   */
  underway?: { begunAt: number; since?: number | undefined; lostWrites?: LostWrites } | undefined;
  /** A person has accepted the loss of events from before this time, in epoch milliseconds (`acceptLoss`). */
  acceptedUntil?: number | undefined;
  debts?: Debts | undefined;
  /**
   * The digests of the losses that finished recoveries have reported. The system's first store keeps them for all
   * services.
   */
  reported?: string[] | undefined;
}

export interface StoredMark {
  mark: Mark;
  revision: number;
}

export async function readMark(store: Pick<EventStore, 'findLevels'>): Promise<StoredMark> {
  const [level] = await store.findLevels([LEVEL]);
  return { mark: level?.data ?? {}, revision: level?.revision ?? 0 };
}

/**
 * Returns the write that replaces the stored `Mark`, which is kept as a level. It expects the old revision, so the
 * store refuses one of two concurrent recoveries.
 */
export function markLevel({ revision }: StoredMark, next: Mark): RecoveredBatch['levels'][number] {
  return { name: LEVEL, expected: revision, revision: revision + 1, free: 0, held: 0, spent: 0, data: next };
}

/** Replaces the stored `Mark` by an ordinary append, which unlike `takeBack` does not block a running service. */
export async function writeMark(
  store: Pick<EventStore, 'append'>,
  { revision }: StoredMark,
  next: Mark,
): Promise<void> {
  await store.append([], { levels: [{ name: LEVEL, expected: revision, data: next }] });
}
