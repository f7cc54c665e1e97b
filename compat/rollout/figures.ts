import { sql } from '../../test/harness/database.ts';
import { say } from '../harness/progress.ts';

/** Each stream of the store that has sagas, with the times of its first and last event. */
const PAUSES = `
  with streams as (select min(at) as began, max(at) as ended from events group by stream),
    since as (select *, lag(ended) over (order by ended) as before from streams where ended >= $1)
  select extract(epoch from max(ended - before))::float8 as pause, extract(epoch from max(ended - began))::float8 as slowest,
    (count(*) filter (where ended - began > '3 s'))::int as slow, count(*)::int as all
  from since`;

/** Prints and returns for how many seconds no saga ended during a rollout, and how many the slowest one took. */
export async function sayPause(url: string, since: Date): Promise<Record<'pause' | 'slowest', number>> {
  const [found] = await sql<Record<'pause' | 'slowest' | 'slow' | 'all', number>>(url, PAUSES, [since]);
  const { pause = 0, slowest = 0, slow, all } = found ?? {};
  say(
    `No saga ended for ${pause.toFixed(1)} s. The slowest took ${slowest.toFixed(1)} s, and ${slow} of ${all} streams over 3 s`,
  );
  return { pause, slowest };
}
