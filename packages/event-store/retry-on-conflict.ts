import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { storeErrors } from './port.ts';

const ATTEMPTS = 20;

/**
 * Retries `work` (load, decide, append) while its append fails with `stream-conflict` or `level-short`, with jitter
 * between attempts.
 * @param work gets `fresh` from the second attempt on: it must then load from the store, not from a cache.
 * @returns the result of `work`, or `'already-handled'` if the message in its inbox has been handled before.
 */
export async function retryOnConflict<T>(
  { clock, random }: { clock: Clock; random: Random },
  work: (fresh: boolean) => Promise<T>,
): Promise<T | 'already-handled'> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await work(attempt > 1);
    } catch (error) {
      if (storeErrors.is(error, 'already-handled')) return 'already-handled';
      const isOutdated = storeErrors.is(error, 'stream-conflict') || storeErrors.is(error, 'level-short');
      if (!isOutdated || attempt === ATTEMPTS) throw error;
      await clock.sleep(random.next() * Math.min(5 * attempt, 50));
    }
  }
}
