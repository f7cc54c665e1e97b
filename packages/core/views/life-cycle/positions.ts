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

/** The records of one partition that have yet to be folded. */
export interface Unread {
  topic: string;
  partition: number;
  committed: number;
  next: number;
}

export function listUnread(positions: Position[], ends: Position[]): Unread[] {
  return ends.map((end) => ({ ...end, committed: Math.min(positionIn(positions, end), end.next) }));
}

/** Returns when the log got the oldest unread record, in epoch milliseconds. A partition that cannot be read is left out. */
export async function findOldestUnread(log: Pick<Log, 'read'>, unread: Unread[]): Promise<number | undefined> {
  const reads = unread
    .filter(({ committed, next }) => committed < next)
    .map(({ topic, partition, committed }) => log.read(topic, partition, committed, 1).catch(() => []));
  const times = (await Promise.all(reads)).flat().map(({ at }) => at);
  return times.length > 0 ? Math.min(...times) : undefined;
}

/** Counts the records from some positions up to others. */
export function countBehind(positions: Position[], ends: Position[]): number {
  return ends.reduce((sum, end) => sum + Math.max(0, end.next - positionIn(positions, end)), 0);
}
