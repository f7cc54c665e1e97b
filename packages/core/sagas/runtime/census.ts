import type { Clock } from '@tradewind/chassis/clock.ts';
import { shareRead } from '@tradewind/chassis/share-read.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { countOverdueSagas, countWaitingSagas, type WaitingSagas } from '../timer.ts';

/** A count that is quicker than this is made for each scrape. */
const QUICK_MS = 100;
/** A slower count is used for this many times as long as it has taken. */
const REUSE_FACTOR = 100;
const MAX_REUSE_MS = 240_000;

/** The open sagas of a store, as they were at the time `at`. */
export interface Census {
  at: number;
  waiting: WaitingSagas[];
  overdue: { step: string; sagas: number }[];
}

/**
 * Counts open sagas for the gauges. That parses every timer, so it is done the more rarely the longer it takes, and a
 * scrape that cannot wait gets the count before. There is no count while the store fails.
 */
export function createCensus(store: Pick<EventStore, 'countTimers'>, clock: Clock): () => Promise<Census | undefined> {
  let last: Census | undefined;
  let dueAt = -Infinity;
  const count = shareRead(clock, async () => {
    const began = clock.elapsed();
    try {
      last = { at: clock.now(), waiting: await countWaitingSagas(store), overdue: await countOverdueSagas(store) };
      const tookMs = clock.elapsed() - began;
      if (tookMs >= QUICK_MS) dueAt = began + Math.min(REUSE_FACTOR * tookMs, MAX_REUSE_MS);
    } catch {
      last = undefined;
    }
  });
  return async () => {
    if (clock.elapsed() >= dueAt) await count();
    return last;
  };
}
