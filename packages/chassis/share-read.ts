import type { Clock } from './clock.ts';

/** The timeout of a read for metrics. A server that does not answer must not hold up the other metrics. */
const ANSWER_WITHIN_MS = 1_000;

/**
 * Lets concurrent calls share one read, as the gauges of a scrape do.
 * @returns undefined if the read fails or times out. Calls that come while it is pending wait for the same read.
 */
export function shareRead<Result>(
  clock: Pick<Clock, 'sleep'>,
  read: () => Promise<Result>,
): () => Promise<Result | undefined> {
  let reading: Promise<Result | undefined> | undefined;
  return async () => {
    reading ??= read()
      .catch(() => undefined)
      .finally(() => {
        reading = undefined;
      });
    const waiting = new AbortController();
    const late = clock.sleep(ANSWER_WITHIN_MS, waiting.signal).then(() => undefined);
    return Promise.race([reading, late]).finally(() => waiting.abort());
  };
}
