import { startAll, type LifecycleComponent } from '../lifecycle.ts';
import type { Logger } from '../logger.ts';
import { systemClock } from './clock.ts';
import { logUncaught } from './log-uncaught.ts';

const SIGNALS = ['SIGTERM', 'SIGINT'] as const;

interface RunOptions {
  logger: Logger;
  graceMs?: number;
  /** Stops the parts as the first signal does, once it resolves. */
  stopRequested?: Promise<unknown>;
}

/**
 * Runs parts until SIGTERM or SIGINT, then stops them. If they are still starting, it waits for that first. A second
 * signal ends the process at once with exit code 1, and so does a stop that takes longer than `graceMs`.
 * @returns when everything has stopped; rejects if a part did not start
 */
export async function runUntilSignal(
  parts: LifecycleComponent[],
  { logger, graceMs = 25_000, stopRequested }: RunOptions,
): Promise<void> {
  const { told, cancel } = waitForSignal(
    () => {
      logger.error({ graceMs }, 'did not stop in time');
      process.exit(1);
    },
    graceMs,
    stopRequested,
  );
  const stopLogging = logUncaught(logger);
  try {
    const running = await startAll(parts, logger);
    logger.info({ signal: await told }, 'stopping');
    await running.stop();
  } finally {
    cancel();
    stopLogging();
  }
}

/**
 * Waits for SIGTERM or SIGINT. A second signal ends the process.
 * @param overdue called `graceMs` after the first signal, unless cancelled.
 */
function waitForSignal(overdue: () => void, graceMs: number, stopRequested?: Promise<unknown>) {
  const { promise: told, resolve } = Promise.withResolvers<NodeJS.Signals | undefined>();
  let cancel: (() => void) | undefined;
  const stop = (signal?: NodeJS.Signals): void => {
    cancel ??= systemClock.after(graceMs, overdue);
    resolve(signal);
  };
  const onSignal = (signal: NodeJS.Signals): void => {
    for (const each of SIGNALS) process.off(each, onSignal).once(each, () => process.exit(1));
    stop(signal);
  };
  for (const each of SIGNALS) process.on(each, onSignal);
  void stopRequested?.then(() => stop());
  return { told, cancel: () => cancel?.() };
}
