import type { Launched } from '@tradewind/run/os/launch.ts';
import { sql, withClient } from '../../test/harness/database.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { say } from '../harness/progress.ts';

const WAITS_FOR_TIMERS = `
  select from pg_locks where not granted and relation = 'timers'::regclass
    and database = (select oid from pg_database where datname = current_database())`;

/**
 * Kills a migration halfway, as a Job's deadline would. An open transaction makes it wait for the store's table `timers`.
 * A migration that needs no lock on that table must run to its end.
 * @param url is the database of a service that the migration reaches
 */
export function killHalfway(url: string, start: () => Launched): Promise<void> {
  return withClient(url, async (holder) => {
    await holder.query('begin; lock table timers in row exclusive mode');
    const job = start();
    const hasStopped = async () => job.hasExited || (await sql(url, WAITS_FOR_TIMERS)).length > 0;
    await waitUntil('the migration waits or ends', hasStopped, { withinMs: 120_000, everyMs: 20 });
    const code = await job.stop('SIGKILL');
    if (code === 0) say('The migration had nothing to wait for, and has ended');
    else if (code !== null) throw new Error(`The migration ended with ${code}: ${(await job.ended).err}`);
  });
}
