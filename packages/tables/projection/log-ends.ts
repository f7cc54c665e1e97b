import type { Log } from '@tradewind/log/port.ts';
import type { Position } from '@tradewind/views/store/port.ts';

/** Returns the first and the next offset of each partition of these topics. */
export async function readEnds(
  log: Pick<Log, 'ends'>,
  topics: readonly string[],
): Promise<(Position & { first: number })[]> {
  const ofTopic = async (topic: string) => (await log.ends(topic)).map((each) => ({ topic, ...each }));
  return (await Promise.all(topics.map(ofTopic))).flat();
}
