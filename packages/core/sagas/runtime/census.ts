import type { Clock } from '@tradewind/chassis/clock.ts';
import { shareRead } from '@tradewind/chassis/share-read.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { countOverdueSagas, countWaitingSagas, type WaitingSagas } from '../timer.ts';

/** The quickest of this many counts shows what a count costs. An outage or a busy moment makes only some of them slow. */
const SAMPLES = 8;
/** A count that is quicker than this is made for each scrape. */
const QUICK_MS = 100;
/** A slower count is used for this many times as long as it costs. */
const REUSE_FACTOR = 100;
const MAX_REUSE_MS = 240_000;
/** A count that takes this many times as long as it should is held up, and no longer just large. */
const HELD_UP_FACTOR = 3;

/** The open sagas of a store, as they were at the time `at`. */
export interface Census {
  at: number;
  waiting: WaitingSagas[];
  overdue: { step: string; sagas: number }[];
}

interface Counted {
  census: Census;
  costMs: number;
  /** When the next count is due, on the monotonic clock. */
  dueAt: number;
}

/**
 * Counts open sagas for the gauges. That parses every timer, so a large store is counted more rarely, and a scrape that cannot
 * wait for its count gets the one before.
 * @returns a function that gives undefined while the store fails or hangs
 */
export function createCensus(
  store: Pick<EventStore, 'countTimers' | 'findLevels'>,
  clock: Clock,
): () => Promise<Census | undefined> {
  let last: Counted | undefined;
  let beganAt = 0;
  let durations: number[] = [];
  const count = shareRead(clock, async () => {
    beganAt = clock.elapsed();
    try {
      const census = {
        at: clock.now(),
        waiting: await countWaitingSagas(store),
        overdue: await countOverdueSagas(store),
      };
      durations = [...durations, clock.elapsed() - beganAt].slice(-SAMPLES);
      const costMs = Math.min(...durations);
      const isDear = durations.length === SAMPLES && costMs >= QUICK_MS;
      last = { census, costMs, dueAt: beganAt + (isDear ? Math.min(REUSE_FACTOR * costMs, MAX_REUSE_MS) : 0) };
      return census;
    } catch (error) {
      last = undefined;
      throw error;
    }
  });
  // Any quick read shows that the store answers.
  const probe = shareRead(clock, () => store.findLevels(['census']));
  return async () => {
    if (last && clock.elapsed() < last.dueAt) return (await probe()) && last?.census;
    const census = await count();
    const isOnlyLarge = last !== undefined && clock.elapsed() - beganAt < HELD_UP_FACTOR * last.costMs;
    return census ?? (isOnlyLarge ? last?.census : undefined);
  };
}
