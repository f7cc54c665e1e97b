import type { Envelope } from '@tradewind/messages/envelope.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { partitionForKey } from './partition.ts';
import type { Log, LogRecord, Message, PartitionEnds } from './port.ts';

// When a topic's partitions are raised, each is emptied, and gets a notice followed by all of its events. Retention
// deletes records too. The notice shows a reader that these were written again, even if it cannot ask the writer's database.
const NOTICE_TYPE = 'tradewind.log.partitions-raised.v1';

/**
 * Builds the first record of a partition after a raise.
 * @param time that of the topic's oldest event, so that a reader that merges partitions by time is not held up.
 */
export function raiseNotice(topic: string, partition: number, partitions: number, time: string): Message {
  const id = `${topic}:${partition}-of-${partitions}`;
  let key = id;
  for (let attempt = 0; partitionForKey(key, partitions) !== partition; attempt += 1) key = `${id}:${attempt}`;
  const envelope: Envelope = {
    specversion: '1.0',
    id,
    source: '/log',
    type: NOTICE_TYPE,
    subject: id,
    time,
    datacontenttype: 'application/json',
    partitionkey: key,
    correlationid: id,
    causationid: id,
    data: { partitions },
  };
  return { key, envelope };
}

export function isRaiseNotice({ envelope }: Pick<LogRecord, 'envelope'>): boolean {
  return envelope.type === NOTICE_TYPE;
}

/** Returns the number of partitions in the notice with which a partition begins; undefined if it begins otherwise. */
async function readRaise(
  log: Pick<Log, 'read'>,
  topic: string,
  { partition, first, next }: PartitionEnds,
): Promise<number | undefined> {
  const [record] = first < next ? await log.read(topic, partition, first, 1) : [];
  const { partitions } = asRecord(record && isRaiseNotice(record) && record.envelope.data);
  return typeof partitions === 'number' ? partitions : undefined;
}

/** Whether a partition has deleted records that no raise has published again. */
export async function isCut(log: Pick<Log, 'read'>, topic: string, ends: PartitionEnds): Promise<boolean> {
  return ends.first > 0 && (await readRaise(log, topic, ends)) === undefined;
}

/** Returns the number to which a topic's partitions were raised; undefined if no partition has the notice. */
export async function findRaise(log: Pick<Log, 'ends' | 'read'>, topic: string): Promise<number | undefined> {
  for (const ends of await log.ends(topic)) {
    const partitions = await readRaise(log, topic, ends);
    if (partitions !== undefined) return partitions;
  }
  return undefined;
}
