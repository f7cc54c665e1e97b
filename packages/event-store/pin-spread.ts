import { logErrors, type Log } from '@tradewind/log/port.ts';
import { findRaise } from '@tradewind/log/raise-notice.ts';
import type { Outbox } from './outbox.ts';

/**
 * Pins and returns the number of partitions over which a store's keys are spread. A database from before a raise takes
 * the new number from the topic.
 * @param actual the number of partitions that the topic has.
 */
export async function pinSpread(outbox: Outbox, log: Log, topic: string, actual: number): Promise<number> {
  const pinned = await outbox.pinPartitions(actual);
  if (pinned >= actual) return pinned;
  const spread = await findRaise(log, topic).catch((error: unknown) => {
    // A service may lack the right to read its own topic, and must publish all the same.
    if (logErrors.is(error, 'log-forbidden')) return pinned;
    throw error;
  });
  return spread && spread > pinned ? outbox.pinPartitions(spread, { raise: true }) : pinned;
}
