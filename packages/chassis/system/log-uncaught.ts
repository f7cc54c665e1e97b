import type { Logger } from '../logger.ts';

export const UNCAUGHT = 'an error was not caught';

/**
 * Logs each uncaught error with its stack, and does not change what it does to the process.
 * @returns a function that ends the logging
 */
export function logUncaught(logger: Logger): () => void {
  const log = (err: unknown) => logger.error({ err }, UNCAUGHT);
  process.on('uncaughtExceptionMonitor', log);
  return () => void process.off('uncaughtExceptionMonitor', log);
}
