import type { Log } from './port.ts';

/** Returns how many records a group has yet to read, over all partitions. */
export async function totalLag(log: Pick<Log, 'lag'>, group: string): Promise<number> {
  return (await log.lag(group)).reduce((sum, { committed, next }) => sum + next - committed, 0);
}
