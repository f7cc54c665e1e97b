import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { Debts } from './events/levels.ts';
import type { LostWrites } from './events/lost-writes.ts';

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

/** Each write expects the old revision, so the store refuses one of two concurrent recoveries. */
export const markLevel = new TypedLevels<Mark>('recovery', {});
