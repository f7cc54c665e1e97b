import type { Logger } from './logger.ts';
import type { Stoppable } from './service.ts';

/** A component of a process. In a list, each starts after the one before it, and stops before it. */
export interface LifecycleComponent {
  name: string;
  start(): Promise<void>;
  stop(): Promise<void>;
}

/**
 * Starts the parts in order. If one fails, it and the ones before it are stopped, and its error is thrown.
 * @returns `stop`, which stops all parts in reverse order, even if one fails. It then throws the first error.
 */
export async function startAll(parts: LifecycleComponent[], logger: Logger): Promise<Stoppable> {
  const started: LifecycleComponent[] = [];
  for (const part of parts) {
    try {
      await part.start();
    } catch (error) {
      logger.error({ err: error, part: part.name }, 'did not start');
      // The failed component is stopped too, since it may have started partly.
      await stopAll([...started, part], logger).catch(() => undefined);
      throw error;
    }
    started.push(part);
    logger.info({ part: part.name }, 'started');
  }
  let stopped: Promise<void> | undefined;
  return { stop: () => (stopped ??= stopAll(started, logger)) };
}

async function stopAll(parts: LifecycleComponent[], logger: Logger): Promise<void> {
  let failure: { error: unknown } | undefined;
  for (const part of parts.toReversed()) {
    try {
      await part.stop();
      logger.info({ part: part.name }, 'stopped');
    } catch (error) {
      logger.error({ err: error, part: part.name }, 'did not stop cleanly');
      failure ??= { error };
    }
  }
  if (failure) throw failure.error;
}
