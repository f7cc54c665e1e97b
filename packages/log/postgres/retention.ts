import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { startJob } from '@tradewind/chassis/scheduler/job.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import type { LogDatabase } from './database.ts';

const TOPICS_WITH_RETENTION = {
  name: 'log-limited',
  text: `
  select partition_id, retention_ms from log.partitions join log.topics using (topic_id) where retention_ms is not null`,
};
const RETAIN = { name: 'log-retain', text: 'select log.retain($1, $2, $3)' };
/** The number of expired records deleted at a time, small enough not to delay publishers to the partition. */
const DELETE_BATCH_SIZE = 1_000;

interface RetentionOptions {
  database: LogDatabase;
  clock: Clock;
  logger?: Logger;
  everyMs: number;
}

/** Deletes expired records periodically. */
export function startRetention({ database, clock, logger, everyMs }: RetentionOptions): Stoppable {
  return startJob(clock, {
    pausesFirst: true,
    everyMs,
    run: (signal) => deleteExpired(database, signal),
    onError: (err) => logger?.warn({ err }, 'expired records not deleted yet'),
  });
}

async function deleteExpired(database: LogDatabase, stop: AbortSignal): Promise<void> {
  for (const [partition, keepMs] of await database.rows(TOPICS_WITH_RETENTION))
    for (let dropped = DELETE_BATCH_SIZE; dropped === DELETE_BATCH_SIZE && !stop.aborted;)
      dropped = Number((await database.rows(RETAIN, [partition, keepMs, DELETE_BATCH_SIZE]))[0]?.[0]);
}
