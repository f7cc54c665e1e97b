import { runSql, type Server } from './server.ts';
import { showUntilDone, type Work } from './work.ts';

/** PostgreSQL reaches a target time only if a commit follows it, so one is made. It need not wait for a standby. */
const SWITCH_WAL = `
  set synchronous_commit = local;
  select pg_current_xact_id() as transaction \\gset
  select pg_walfile_name(pg_switch_wal() - 1), failed_count from pg_stat_archiver;`;
/** A single failure may be a passing one, and PostgreSQL tries three times before it pauses. */
const STATE = `
  select case
    when not exists (select from pg_ls_archive_statusdir() where name = :'file' || '.ready') then 'archived'
    when last_failed_time > coalesce(last_archived_time, '-infinity') and failed_count >= :failures + 3 then 'failing'
  end from pg_stat_archiver;`;

/** Has a primary archive all that it has committed. @throws Error in one line */
export async function flushArchive(primary: Server, work: Work): Promise<void> {
  const [file = '', failures = ''] = (await runSql(primary, SWITCH_WAL)).split('|');
  await showUntilDone(work, async () => {
    const state = await runSql(primary, STATE, { file, failures });
    if (state === 'failing')
      throw new Error('the primary cannot archive its WAL; the log of its container plugin-barman-cloud says why');
    return state === 'archived' ? undefined : 'Waiting for the bucket to take the last WAL';
  });
}
