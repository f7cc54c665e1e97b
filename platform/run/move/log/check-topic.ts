import { logErrors, type Log, type PartitionEnds } from '@tradewind/log/port.ts';

type ReadableLog = Pick<Log, 'ends' | 'read'>;

/** This many records at the end of each partition are compared. */
const TAIL = 100;

/**
 * Says why a topic of the new log is not the beginning of the old one; undefined if it is, or does not exist. Stored
 * positions and cursors hold only if each record has the same offset in both.
 */
export async function findTopicMisfit(from: ReadableLog, to: ReadableLog, topic: string): Promise<string | undefined> {
  const [old, copied] = await Promise.all([from.ends(topic), readEndsIfAny(to, topic)]);
  if (copied.length === 0) return undefined;
  if (copied.length !== old.length)
    return `the topic ${topic} has ${copied.length} partitions on the new servers, and ${old.length} in the old database`;
  for (const { partition, first, next } of copied) {
    const source = old[partition] ?? { first: 0, next: 0 };
    const foreign = `the topic ${topic} on the new servers has other records than the old database, in partition ${partition}`;
    if (next > source.next || first > source.first) return foreign;
    const range = { partition, first: Math.max(source.first, next - TAIL), next };
    if ((await readIds(from, topic, range)) !== (await readIds(to, topic, range))) return foreign;
  }
  return undefined;
}

export async function readEndsIfAny(log: ReadableLog, topic: string): Promise<PartitionEnds[]> {
  try {
    return await log.ends(topic);
  } catch (error) {
    if (logErrors.is(error, 'topic-unknown')) return [];
    throw error;
  }
}

async function readIds(log: ReadableLog, topic: string, { partition, first, next }: PartitionEnds): Promise<string> {
  const ids: string[] = [];
  for (let at = first; at < next;) {
    const page = await log.read(topic, partition, at, next - at);
    ids.push(...page.map(({ offset, envelope }) => `${offset} ${envelope.id}`));
    at = (page.at(-1)?.offset ?? next) + 1;
  }
  return ids.join();
}
