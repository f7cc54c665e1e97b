import type { Log } from '@tradewind/log/port.ts';
import { isCut } from '@tradewind/log/raise-notice.ts';
import { readEnds } from '../../views/life-cycle/positions.ts';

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
