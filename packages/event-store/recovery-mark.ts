import type { EventStore } from './port.ts';

/** The name of the level in which a store keeps its `RecoveryMark`. */
export const RECOVERY_LEVEL = 'recovery:mark';

/** What a store knows of its recovery from the log. It commits with each batch of recovered events. */
export interface RecoveryMark {
  /** Set from the first recovered event until the recovery is whole. The service must take no write meanwhile. */
  underway?: true;
  /** The time of the newest event that the store had when that recovery began. */
  since?: string;
  /** Ids of events at the ends of the log's partitions that the store will never have. They do not make it behind. */
  givenUp?: string[];
  /** What levels lack, by name, since none can be negative: free, held and spent. */
  debts?: Record<string, [number, number, number]>;
}

export async function readRecoveryMark(store: Pick<EventStore, 'findLevels'>): Promise<RecoveryMark> {
  const [level] = await store.findLevels([RECOVERY_LEVEL]);
  return level?.data ?? {};
}
