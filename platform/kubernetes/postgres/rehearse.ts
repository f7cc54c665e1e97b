import { text } from 'node:stream/consumers';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Cluster } from '../kubectl.ts';
import { flushArchive } from './archive.ts';
import { readContents } from './contents.ts';
import { findEarlyEnd, Unrestorable } from './origin.ts';
import type { Origin, RestoreStep } from './plan.ts';
import type { RestoredDatabase } from './restore.ts';
import { withScratch } from './scratch.ts';
import { primaryOf, untilEnded, type Server } from './server.ts';
import type { Work } from './work.ts';

export interface Rehearsal {
  databases: RestoredDatabase[];
  /** What is wrong with the backups, a line each. */
  faults: string[];
}

/** Restores backups into scratch clusters, checks the tables and indexes there, and removes the clusters. */
export async function rehearseRestore(
  cluster: Cluster,
  { steps, to }: { steps: RestoreStep[]; to: Date | undefined },
  work: Work,
): Promise<Rehearsal> {
  const found: Rehearsal = { databases: [], faults: [] };
  const noteFault = (subject: string) => (error: unknown) => {
    work.signal.throwIfAborted();
    found.faults.push(`${subject}: ${errorMessage(error)}`);
  };
  for (const { source, databases } of steps) {
    const check = async (scratch: Server, database: string) => {
      work.show(`Checking ${database}`);
      const contents = await readContents(scratch, database);
      found.databases.push({ database, cluster: source.name, ...contents });
      if (contents.tables === 0) throw new Error('the backup has no tables');
      await checkPages(scratch, database, work.signal);
    };
    if (source.ready > 0)
      await flushArchive(primaryOf(cluster, [source], source.name), work).catch(noteFault(source.name));
    await withScratch(cluster, { source, to }, work, async (scratch, origin) => {
      // With a time, PostgreSQL itself fails if the replay stops before it.
      if (!to) await checkEnd(scratch, origin).catch(noteFault(source.name));
      for (const { name } of databases) await check(scratch, name).catch(noteFault(name));
    }).catch((error: unknown) => {
      if (!(error instanceof Unrestorable)) throw error;
      found.faults.push(error.message);
    });
  }
  return found;
}

async function checkEnd(scratch: Server, { lastWal }: Origin): Promise<void> {
  const fault = lastWal
    ? await findEarlyEnd(scratch, lastWal)
    : 'the bucket could not be listed, so the replay may have stopped before the end of the archive';
  if (fault) throw new Error(fault);
}

/** Reads every row, which verifies its page's checksum, and looks for the row in each B-tree. */
async function checkPages(server: Server, database: string, signal: AbortSignal): Promise<void> {
  const amcheck = server('pg_amcheck', ['--install-missing', '--heapallindexed', database]);
  amcheck.stdin.end();
  const findings = text(amcheck.stdout);
  await untilEnded(amcheck, signal).catch(async (cause: unknown) => {
    throw new Error((await findings).split(/\n\s*/, 2).join(' ') || errorMessage(cause), { cause });
  });
}
