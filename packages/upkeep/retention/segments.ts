import { timesOf } from '@tradewind/core/retention/period.ts';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import { keyOfPartition } from '@tradewind/log/partition.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { Keeper, Pass } from './job.ts';
import { toNotice } from './remove.ts';

// A cut only hides Kafka's records. A broker deletes a segment's file once all its records are cut and another segment follows it,
// and only an append begins another. So each record must be cut in time, and each partition must get a later one.

const hasSegments = ({ features }: Log) => features.adapter === 'kafka';

/** Whether records must be cut although they are only notices. They wait for a day, so that an idle topic gets few new ones. */
export function keepSegmentOnDisk({ horizon, system }: Pass, log: Log, records: LogRecord[]): boolean {
  const overdue = horizon - timesOf(system.retention).youngMs;
  return hasSegments(log) && records.some(({ at }) => at < overdue);
}

/** Writes a notice for each partition whose records are all cut, so that the brokers close its last segment. */
export async function rollSegments(pass: Pass, keeper: Keeper): Promise<void> {
  const { service, store, log, isAbandoned } = keeper;
  if (!hasSegments(log) || isAbandoned) return;
  const ends = await log.ends(topicOf(service));
  const emptied = ends.filter(({ first, next }) => first > 0 && first === next);
  if (emptied.length === 0) return;
  const { data: horizon } = await horizonLevel.read(store);
  const spread = await store.pinPartitions(ends.length);
  for (const { partition } of emptied.filter((each) => each.partition < spread)) {
    const key = keyOfPartition(partition, spread);
    const { stream, event } = toNotice(pass, keeper, { key }, { streams: [], tombstones: false, horizon });
    await store.append([{ stream, expected: 0, events: [event] }]);
  }
}
