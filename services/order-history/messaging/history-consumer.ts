import { consumerGroups } from '@tradewind/contracts/topology.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { inBatchSpans, type MessagingOperation } from '@tradewind/chassis/message-spans.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import { noTracer, type Tracer } from '@tradewind/chassis/tracer.ts';
import { isOutage } from '@tradewind/log/parking/redelivery.ts';
import type { Parking } from '@tradewind/log/parking/parking.ts';
import { startRedriver } from '@tradewind/log/parking/redriver.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { historyTopics } from '../rebuild/catch-up.ts';
import type { Projector } from './projector.ts';

/** The consumer group, and the name of its parking lot. */
export const HISTORY_GROUP = consumerGroups.history;

/** How long the consumer may gather records under load, so that more of them share one SQL statement. */
const GATHER_MS = 50;

interface Parts {
  log: Log;
  projector: Projector;
  parking: Parking;
  batch: number;
  clock: Clock;
  random: Random;
  logger: Logger;
  tracer?: Tracer | undefined;
}

/**
 * Folds the log into the live read model. A record that cannot be folded is parked, with the later ones of its order.
 */
export async function startHistoryConsumer({
  log,
  projector,
  parking,
  batch,
  tracer = noTracer,
  ...world
}: Parts): Promise<Stoppable[]> {
  const describe = ({ topic }: LogRecord): MessagingOperation => ({
    type: 'process',
    system: log.features.adapter,
    destination: topic,
    group: HISTORY_GROUP,
  });
  const reading = await log.subscribe(
    {
      group: HISTORY_GROUP,
      topics: historyTopics,
      maxBatchSize: batch,
      gatherMs: GATHER_MS,
      loadPosition: (topic, partition) => projector.loadPosition(topic, partition),
    },
    (records) =>
      inBatchSpans(tracer, records, describe, () =>
        parking.runBatch(records, () => projectOrSplit(records, projector, parking)),
      ),
  );
  return [reading, startRedriver({ parking, ...world, handle: (record) => projector.refold(record) })];
}

/**
 * Folds the records as one batch. If that fails, other than by an outage, it folds them in halves until it finds the
 * record at fault. All records before that one are folded by then, so a redrive cannot overtake them.
 */
async function projectOrSplit(records: LogRecord[], projector: Projector, parking: Parking): Promise<void> {
  try {
    await projector.project(records);
  } catch (error) {
    if (isOutage(error)) throw error;
    const [record, ...more] = records;
    if (record && more.length === 0) return projectOrPark(record, projector, parking);
    const half = Math.ceil(records.length / 2);
    await projectOrSplit(records.slice(0, half), projector, parking);
    await projectOrSplit(records.slice(half), projector, parking);
  }
}

async function projectOrPark(record: LogRecord, projector: Projector, parking: Parking): Promise<void> {
  const failure = await parking.handleWithRetries(record, () => projector.project([record]));
  if (!failure) return;
  await parking.park(record, failure);
  await projector.project([record]); // The filter now leaves the parked record out, so only the position moves.
}
