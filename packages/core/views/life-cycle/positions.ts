import type { Log } from '@tradewind/log/port.ts';
import type { Position } from '../store/port.ts';

/** Returns the first and the next offset of each partition of these topics. */
export async function readEnds(
  log: Pick<Log, 'ends'>,
  topics: readonly string[],
): Promise<(Position & { first: number })[]> {
  const ofTopic = async (topic: string) => (await log.ends(topic)).map((each) => ({ topic, ...each }));
  return (await Promise.all(topics.map(ofTopic))).flat();
}

/** Returns the next offset to fold in a partition. */
export function positionIn(positions: Position[], place: Omit<Position, 'next'>): number {
  return positions.find(({ topic, partition }) => topic === place.topic && partition === place.partition)?.next ?? 0;
}

/** Counts the records from some positions up to others. */
export function countBehind(positions: Position[], ends: Position[]): number {
  return ends.reduce((sum, end) => sum + Math.max(0, end.next - positionIn(positions, end)), 0);
}
