import type { EventStore, RecoveredBatch } from '@tradewind/event-store/port.ts';
import type { Debts } from './events/levels.ts';

const LEVEL = 'recovery:mark';

/** What a store keeps of its recoveries. It commits with each batch of events, so that a recovery can be resumed. */
export interface Mark {
  /** Set from the first write of a recovery until its end. `since` is as in the report; times are epoch milliseconds. */
  underway?: { begunAt: number; since?: number | undefined } | undefined;
  /** Events that the log lacks from before this time have been given up by a person. */
  acceptedUntil?: number | undefined;
  debts?: Debts | undefined;
  /** The digests of the losses that finished recoveries have reported. A system's first store keeps those of all. */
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

/** Returns the level that replaces a stored mark. Of two recoveries at once, the store so refuses one. */
export function markLevel({ revision }: StoredMark, next: Mark): RecoveredBatch['levels'][number] {
  return { name: LEVEL, expected: revision, revision: revision + 1, free: 0, held: 0, spent: 0, data: next };
}

/** Replaces a stored mark by an ordinary append. Unlike a batch of a recovery, that holds up no running service. */
export async function writeMark(
  store: Pick<EventStore, 'append'>,
  { revision }: StoredMark,
  next: Mark,
): Promise<void> {
  await store.append([], { levels: [{ name: LEVEL, expected: revision, data: next }] });
}
