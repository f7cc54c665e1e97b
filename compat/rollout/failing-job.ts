import type { Launched } from '@tradewind/run/os/launch.ts';
import { sql, withClient } from '../../test/harness/database.ts';

/**
 * Kills a migration halfway, as a Job's deadline would. An open transaction makes it wait for the store's table `timers`.
 * @param url is the database of a service that the migration reaches
 */
export function killHalfway(url: string, start: () => Launched): Promise<void> {
  return withClient(url, async (holder) => {
    await holder.query('begin; lock table timers in row exclusive mode');
    const job = start();
    const isHalfway = async () =>
      (await sql(url, `select from pg_trigger where tgrelid = 'events'::regclass and tgname = 'tradewind_fence'`))
        .length > 0;
    await job.waitUntil('the migration has guarded the events', isHalfway);
    await job.stop('SIGKILL');
  });
}
