import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Cluster } from '../kubectl.ts';
import { flushArchive } from './archive.ts';
import { readContents, type Contents } from './contents.ts';
import type { RestoreStep } from './plan.ts';
import { carrySequences, discardCopy, skipNumbersInCopy, stageCopy, swapInCopy } from './replace.ts';
import { readClusters, type Database } from './resources.ts';
import { withScratch } from './scratch.ts';
import { primaryOf } from './server.ts';
import type { Work } from './work.ts';

export interface RestoredDatabase extends Contents {
  database: string;
  cluster: string;
  /** The name under which the former database is kept. */
  replaced?: string | undefined;
  /** The sequences of the user's tables that went back, and so may give a number twice. */
  sequencesBehind?: string[];
}

interface Settings {
  to: Date | undefined;
  /** How many numbers each sequence of the user's tables skips at least. */
  skipNumbers?: bigint | undefined;
}

/** The error for a restore that failed while it replaced databases. */
export class RestoreUnfinished extends Error {}

/**
 * Takes databases back to a point in time. None is replaced before all are copied, and the replaced ones are kept.
 * @throws RestoreUnfinished, or an Error in one line if nothing has changed
 */
export async function restoreDatabases(
  cluster: Cluster,
  { steps, ...settings }: Settings & { steps: RestoreStep[] },
  work: Work,
): Promise<RestoredDatabase[]> {
  const staged: RestoredDatabase[] = [];
  try {
    for (const step of steps) staged.push(...(await stage(cluster, { ...step, ...settings }, work)));
    work.signal.throwIfAborted();
  } catch (error) {
    // A copy that cannot be dropped now is dropped by the next restore.
    const discard = async (each: Database) => discardCopy(await findPrimary(cluster, each.cluster), each.name);
    await Promise.allSettled(steps.flatMap(({ databases }) => databases.map(discard)));
    throw error;
  }
  try {
    for (const each of staged) {
      const primary = await findPrimary(cluster, each.cluster);
      const behind = await carrySequences(primary, each.database);
      if (behind.length > 0 && !settings.skipNumbers) each.sequencesBehind = behind;
      each.replaced = await swapInCopy(primary, each.database, new Date());
    }
    return staged;
  } catch (cause) {
    throw new RestoreUnfinished(`not every database was replaced: ${errorMessage(cause)}`, { cause });
  }
}

async function stage(cluster: Cluster, step: RestoreStep & Settings, work: Work): Promise<RestoredDatabase[]> {
  const { source, databases, skipNumbers } = step;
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
      const primary = await findPrimary(cluster, source.name);
      await stageCopy({ from: scratch, to: primary }, database, work);
      if (skipNumbers) await skipNumbersInCopy(primary, database.name, skipNumbers);
      staged.push({ database: database.name, cluster: source.name, ...contents });
    }
    return staged;
  });
}

/** The primary is looked up for each step, since a restore can outlast it. */
async function findPrimary(cluster: Cluster, name: string) {
  return primaryOf(cluster, await readClusters(cluster), name);
}
