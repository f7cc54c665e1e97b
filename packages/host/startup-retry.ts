import { backoffMs } from '@tradewind/chassis/backoff.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { LogThrottle } from '@tradewind/chassis/log-throttle.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { startupErrors } from './errors.ts';

/** How long a start waits for servers that do not answer. */
export interface StartupRetryWindow {
  clock: Clock;
  logger: Logger;
  /** When the window ends, by the clock's `elapsed`. */
  until: number;
  /** Aborting this signal ends the window at once. */
  signal: AbortSignal;
  /** Whether the start also waits for a server that refuses it. */
  waitsOnRefusal?: boolean;
}

/** Creates a retry window from now on; SIGTERM and SIGINT end it. */
export function createRetryWindow(
  withinMs: number,
  { clock, logger }: Pick<StartupRetryWindow, 'clock' | 'logger'>,
): StartupRetryWindow {
  const stopped = new AbortController();
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => stopped.abort());
  return { clock, logger, until: clock.elapsed() + withinMs, signal: stopped.signal };
}

const FIRST_DELAY_MS = 100;
const MAX_DELAY_MS = 2_000;
/** The same reason for waiting is logged once in this time. */
const LOG_EVERY_MS = 30_000;

/**
 * The errors of a server that runs, but does not have the service's user, rights, database, topics or exchanges yet. A
 * client cannot tell that state from a wrong setting.
 */
const REFUSALS = [
  'server-refused',
  'log-credentials-refused',
  'log-forbidden',
  'topic-unknown',
  'tasks-credentials-refused',
  'tasks-forbidden',
  'exchange-unknown',
];

/**
 * Opens a connection to a server, and retries while the server does not answer.
 * @param what is opened, for messages.
 * @throws CodedError `server-unreachable` or the server's refusal when the retry window ends; any error that no retry
 * would change.
 */
export async function retryUntilOpen<T>(
  what: string,
  open: () => Promise<T>,
  { clock, logger, until, signal, waitsOnRefusal = false }: StartupRetryWindow,
): Promise<T> {
  const throttle = new LogThrottle(clock, LOG_EVERY_MS);
  for (let failures = 0; ; failures++) {
    const delay = backoffMs(failures, FIRST_DELAY_MS, MAX_DELAY_MS);
    try {
      return await open();
    } catch (error) {
      if (!isWorthWaiting(error, waitsOnRefusal)) throw error;
      if (signal.aborted || clock.elapsed() + delay > until) throw toFinalError(what, error);
      if (throttle.count(error.message)) logger.warn({ what, code: error.code, reason: error.message }, 'waiting');
      await clock.sleep(delay, signal);
    }
  }
}

function isWorthWaiting(error: unknown, waitsOnRefusal: boolean): error is CodedError {
  return error instanceof CodedError && (error.canRetry || (waitsOnRefusal && REFUSALS.includes(error.code)));
}

function toFinalError(what: string, error: CodedError): CodedError {
  return error.canRetry
    ? startupErrors.error('server-unreachable', `${what} does not answer: ${error.message}`, { cause: error })
    : error;
}
