import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import { readByTime } from '@tradewind/core/views/rebuild/read-by-time.ts';
import { keyOfPartition } from '@tradewind/log/partition.ts';
import type { Log, LogRecord, Message, PartitionEnds } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { OldLog } from './old-log.ts';

export interface LogRoute {
  from: OldLog;
  to: Log;
  signal: AbortSignal;
  onRecords(records: number): void;
}

const BATCH = 1_000;
const SEEKS_AT_ONCE = 16;

/**
 * Appends the records that the new log lacks, each at the offset that it has in the old one, and then sets the
 * positions of the consumer groups. The new log's own ends say how far an earlier copy came.
 * @throws Error in one line if a record gets another offset
 */
export async function copyLog(route: LogRoute, topics: string[]): Promise<void> {
  const positions = await route.from.positions(topics);
  for (const topic of topics) await copyTopic(route, topic);
  await mapInBatches(positions, SEEKS_AT_ONCE, ({ group, topic, ...place }) => route.to.seek(group, topic, place));
}

async function copyTopic(route: LogRoute, topic: string): Promise<void> {
  const { from, to, signal, onRecords } = route;
  const [old, copied] = await Promise.all([from.ends(topic), to.ends(topic)]);
  for (const ends of copied) await skipDeleted(route, topic, { ends, old });
  const ranges = old.map(({ partition, first, next }) => {
    return { topic, partition, from: Math.max(first, copied[partition]?.next ?? 0), to: next };
  });
  const wasCut = async () => (await from.ends(topic)).some(({ partition, first }) => first !== old[partition]?.first);
  let left = ranges.reduce((sum, range) => sum + range.to - range.from, 0);
  // Kafka stamps a record with the time of its copy, so the partitions are copied side by side, in the order of events.
  for await (const batch of readByTime(from, ranges, BATCH)) {
    signal.throwIfAborted();
    // Retention has cut the old log meanwhile, so further offsets must be skipped.
    if (await wasCut()) return copyTopic(route, topic);
    await publishInPlace(to, topic, batch);
    left -= batch.length;
    onRecords(batch.length);
  }
  if (left !== 0 && (await wasCut())) return copyTopic(route, topic);
  if (left !== 0) throw new Error(`${left} records of ${topic} could not be read from the old database`);
}

async function publishInPlace(log: Log, topic: string, records: LogRecord[]): Promise<void> {
  const given = await log.publish(topic, records);
  const stray = records.find(
    ({ partition, offset }, at) => given[at]?.partition !== partition || given[at].offset !== offset,
  );
  if (stray)
    throw new Error(
      `the record ${topic}/${stray.partition}@${stray.offset} got another place on the new servers: something else writes to that topic`,
    );
}

/**
 * Makes a partition begin at the offset at which the old one does. Kafka cannot skip offsets, so placeholders take
 * them, and are deleted.
 */
async function skipDeleted(
  { to, signal }: LogRoute,
  topic: string,
  { ends: { partition, first, next }, old }: { ends: PartitionEnds; old: PartitionEnds[] },
): Promise<void> {
  const begin = old[partition]?.first ?? 0;
  if (first >= begin) return;
  const placeholder = createPlaceholder(partition, old.length);
  for (let at = next; at < begin; at += BATCH) {
    signal.throwIfAborted();
    await to.publish(topic, new Array<Message>(Math.min(BATCH, begin - at)).fill(placeholder));
  }
  await to.truncate(topic, partition, begin);
}

function createPlaceholder(partition: number, partitions: number): Message {
  return {
    key: keyOfPartition(partition, partitions),
    envelope: { id: 'placeholder', type: 'tradewind.move.placeholder.v1' } as Envelope,
  };
}
