import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Cluster } from '../kubectl.ts';
import { flushArchive } from './archive.ts';
import { readContents, type Contents } from './contents.ts';
import type { RestoreStep } from './plan.ts';
import { discardCopy, stageCopy, swapInCopy } from './replace.ts';
import { readClusters, type Database } from './resources.ts';
import { withScratch } from './scratch.ts';
import { primaryOf } from './server.ts';
import type { Work } from './work.ts';

export interface RestoredDatabase extends Contents {
  database: string;
  cluster: string;
  /** The name under which the former database is kept. */
  replaced?: string | undefined;
}

/** The error for a restore that failed while it replaced databases. */
export class RestoreUnfinished extends Error {}

/**
 * Takes databases back to a point in time. None is replaced before all are copied, and the replaced ones are kept.
 * @throws RestoreUnfinished, or an Error in one line if nothing has changed
 */
export async function restoreDatabases(
  cluster: Cluster,
  { steps, to }: { steps: RestoreStep[]; to: Date | undefined },
  work: Work,
): Promise<RestoredDatabase[]> {
  const staged: RestoredDatabase[] = [];
  try {
    for (const step of steps) staged.push(...(await stage(cluster, { ...step, to }, work)));
    work.signal.throwIfAborted();
  } catch (error) {
    // A copy that cannot be dropped now is dropped by the next restore.
    const discard = async (each: Database) => discardCopy(await findPrimary(cluster, each.cluster), each.name);
    await Promise.allSettled(steps.flatMap(({ databases }) => databases.map(discard)));
    throw error;
  }
  try {
    for (const each of staged)
      each.replaced = await swapInCopy(await findPrimary(cluster, each.cluster), each.database, new Date());
    return staged;
  } catch (cause) {
    throw new RestoreUnfinished(`not every database was replaced: ${errorMessage(cause)}`, { cause });
  }
}

async function stage(
  cluster: Cluster,
  step: RestoreStep & { to: Date | undefined },
  work: Work,
): Promise<RestoredDatabase[]> {
  const { source, databases } = step;
  await flushArchive(await findPrimary(cluster, source.name), work).catch((error: unknown) => {
    work.signal.throwIfAborted();
    work.say(`The archive of ${source.name} may end before the chosen time: ${errorMessage(error)}.`);
  });
  return withScratch(cluster, step, work, async (scratch) => {
    const staged: RestoredDatabase[] = [];
    for (const database of databases) {
      const contents = await readContents(scratch, database.name);
      if (contents.tables === 0)
        throw new Error(
          `the database ${database.name} had no tables at that time: choose another time, or other services`,
        );
      await stageCopy({ from: scratch, to: await findPrimary(cluster, source.name) }, database, work);
      staged.push({ database: database.name, cluster: source.name, ...contents });
    }
    return staged;
  });
}

/** The primary is looked up for each step, since a restore can outlast it. */
async function findPrimary(cluster: Cluster, name: string) {
  return primaryOf(cluster, await readClusters(cluster), name);
}
