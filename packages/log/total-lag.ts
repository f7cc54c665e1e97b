import type { GroupLag, Log } from './port.ts';

/**
 * Returns how far a group lags in the topics that it reads. It keeps its positions in a topic that only another release has read.
 * @param topics default: all in which the group has a position.
 */
export async function lagIn(log: Pick<Log, 'lag'>, group: string, topics?: readonly string[]): Promise<GroupLag[]> {
  return (await log.lag(group)).filter(({ topic }) => topics?.includes(topic) ?? true);
}

/** Returns how many records a group has yet to read, over all partitions of `lagIn`. */
export async function totalLag(log: Pick<Log, 'lag'>, group: string, topics?: readonly string[]): Promise<number> {
  return (await lagIn(log, group, topics)).reduce((sum, { committed, next }) => sum + next - committed, 0);
}
