import type { Logger } from './logger.ts';
import type { Stoppable } from './service.ts';

/** A component of a process. In a list, each starts after the one before it, and stops before it. */
export interface LifecycleComponent {
  name: string;
  start(): Promise<void>;
  stop(): Promise<void>;
}

/**
 * Starts the parts in order, and those of an inner list at once. If one fails, all that have begun are stopped, and its
 * error is thrown.
 * @returns `stop`, which stops all parts in reverse order, those of an inner list at once, even if one fails. It then throws the first error.
 */
export async function startAll(
  parts: (LifecycleComponent | LifecycleComponent[])[],
  logger: Logger,
): Promise<Stoppable> {
  // A failed component is stopped too, since it may have started partly.
  const started: LifecycleComponent[][] = [];
  const start = async (part: LifecycleComponent) => {
    try {
      await part.start();
    } catch (error) {
      logger.error({ err: error, part: part.name }, 'did not start');
      throw error;
    }
    logger.info({ part: part.name }, 'started');
  };
  for (const together of parts.map((each) => [each].flat())) {
    started.push(together);
    const outcomes = await Promise.allSettled(together.map(start));
    const failure = outcomes.find((each) => each.status === 'rejected');
    if (!failure) continue;
    await stopAll(started, logger).catch(() => undefined);
    throw failure.reason;
  }
  let stopped: Promise<void> | undefined;
  return { stop: () => (stopped ??= stopAll(started, logger)) };
}

async function stopAll(parts: LifecycleComponent[][], logger: Logger): Promise<void> {
  let failure: { error: unknown } | undefined;
  const stop = async (part: LifecycleComponent) => {
    try {
      await part.stop();
      logger.info({ part: part.name }, 'stopped');
    } catch (error) {
      logger.error({ err: error, part: part.name }, 'did not stop cleanly');
      failure ??= { error };
    }
  };
  for (const together of parts.toReversed()) await Promise.all(together.toReversed().map(stop));
  if (failure) throw failure.error;
}
