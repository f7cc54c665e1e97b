import type { Clock } from '@tradewind/chassis/clock.ts';
import { unavailableError } from './failure.ts';

/** Resolves when the promise settles, or after `ms`. */
export async function settledWithin(clock: Clock, ms: number, promise: Promise<unknown>): Promise<void> {
  const ended = new AbortController();
  await Promise.race([
    promise.then(
      () => undefined,
      () => undefined,
    ),
    clock.sleep(ms, ended.signal),
  ]);
  ended.abort();
}

/**
 * Adds a timeout to a promise of the driver, some of which never settle when the connection is lost.
 * @throws CodedError `tasks-unavailable` after `ms`
 */
export async function withTimeout<Answer>(clock: Clock, ms: number, answer: Promise<Answer>): Promise<Answer> {
  let cancel = (): void => undefined;
  const silent = new Promise<never>((_, reject) => {
    cancel = clock.after(ms, () => reject(unavailableError(`no answer within ${ms} ms`)));
  });
  answer.catch(() => undefined); // The promise may still reject after the timeout.
  return Promise.race([answer, silent]).finally(() => cancel());
}
