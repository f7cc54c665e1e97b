import type { Log } from '@tradewind/log/port.ts';
import { isCut } from '@tradewind/log/raise-notice.ts';
import type { Position } from '../../views/store/port.ts';

/** Returns the first and the next offset of each partition of these topics. */
export async function readEnds(
  log: Pick<Log, 'ends'>,
  topics: readonly string[],
): Promise<(Position & { first: number })[]> {
  const ofTopic = async (topic: string) => (await log.ends(topic)).map((each) => ({ topic, ...each }));
  return (await Promise.all(topics.map(ofTopic))).flat();
}

/** Says why a rebuild could lose rows, if the log has deleted records. */
export async function findCut(log: Pick<Log, 'ends' | 'read'>, topics: readonly string[]): Promise<string | undefined> {
  const ends = await readEnds(log, topics);
  const cuts = await Promise.all(ends.map((each) => isCut(log, each.topic, each)));
  const cut = ends[cuts.indexOf(true)];
  return (
    cut &&
    `${cut.topic} has deleted its oldest records, so a rebuild could lose rows. Accept the differences to rebuild anyway.`
  );
}
