import type { EventStore } from '@tradewind/event-store/port.ts';

/** The name under which the store keeps the refill mark. It is a level: a named value that needs no event. */
const LEVEL = 'tradewind:refill';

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
}

export async function readRefillMark(store: Pick<EventStore, 'findLevels'>): Promise<RefillMark | undefined> {
  return (await store.findLevels([LEVEL]))[0]?.data as RefillMark | undefined;
}

export async function writeRefillMark(
  store: Pick<EventStore, 'findLevels' | 'append'>,
  mark: RefillMark,
): Promise<void> {
  const [before] = await store.findLevels([LEVEL]);
  await store.append([], { levels: [{ name: LEVEL, expected: before?.revision ?? 0, data: mark }] });
}
