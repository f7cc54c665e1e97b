import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';

/** Says that a service's topic was filled again from its store, so that earlier offsets mean nothing in it. */
export interface RefillMark {
  /** When the last refill began or ended, in epoch milliseconds. */
  at: number;
  /** Whether the refill has finished: the topic is complete, and its consumers' offsets are set. */
  done: boolean;
  /**
   * The partitions that an unfinished refill has truncated. Their missing records must not be taken for ones that
   * retention has deleted.
   */
  emptied?: number[];
  /** The position in the store up to which an unfinished refill has published. */
  position?: number;
  /** Set while an unfinished refill raises the number of partitions. */
  raise?: Raise | undefined;
  /** Set for good by the first raise. Every later refill publishes the notices of a raise again. */
  wasRaised?: true | undefined;
}

export interface Raise {
  from: number;
  to: number;
  /** By consumer group, the time of the oldest event that it had not read, in epoch milliseconds. */
  unread?: Record<string, number> | undefined;
}

export const refillLevel = new TypedLevels<RefillMark | undefined>('refill', undefined);
