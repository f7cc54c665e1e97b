import type { Log, PartitionEnds } from '@tradewind/log/port.ts';
import { rebuildErrors } from './errors.ts';
import type { OffsetRange } from './read-by-time.ts';

/** The next offset to fold in a partition of the log. */
export type Position = Pick<OffsetRange, 'topic' | 'partition'> & { next: number };

/** A generation that folds the log up to given positions. */
export interface Follower {
  /** Returns the next offset to fold in a partition. */
  positionOf(place: Omit<Position, 'next'>): number;
  /** Folds the records that the log has in these ranges, and awaits `onBatch` after each commit. */
  fold(ranges: OffsetRange[], onBatch: () => Promise<void>): Promise<void>;
  /** Moves a position forward without folding anything. */
  skipTo(target: Position): Promise<void>;
}

/**
 * Brings a generation to the positions `targets`. Records that retention has deleted are skipped, and a later comparison
 * shows the missing rows.
 * @throws CodedError `log-too-short` · what the ports and `onBatch` throw. What was folded before that stays.
 */
export async function catchUp(
  follower: Follower,
  log: Pick<Log, 'ends'>,
  targets: Position[],
  onBatch: () => Promise<void> = () => Promise.resolve(),
): Promise<void> {
  const ahead = () => targets.filter((each) => follower.positionOf(each) < each.next);
  const ranges = ahead().map(({ next: to, ...place }) => ({ ...place, from: follower.positionOf(place), to }));
  await follower.fold(ranges, onBatch);
  for (const target of ahead()) {
    const ends = (await log.ends(target.topic)).find(({ partition }) => partition === target.partition);
    if ((ends?.first ?? 0) < target.next)
      throw rebuildErrors.error(
        'log-too-short',
        `${target.topic}/${target.partition} does not reach to ${target.next}`,
      );
    await follower.skipTo(target);
  }
}

/** Reads the position after the last record of each partition of these topics. */
export async function endsOfLog(
  log: Pick<Log, 'ends'>,
  topics: readonly string[],
  onRead?: (ends: PartitionEnds[]) => void,
): Promise<Position[]> {
  const ofTopic = async (topic: string) => {
    const ends = await log.ends(topic);
    onRead?.(ends);
    return ends.map(({ partition, next }) => ({ topic, partition, next }));
  };
  return (await Promise.all(topics.map(ofTopic))).flat();
}
