import { schemaNamed, schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import { withClient } from '../../test/harness/database.ts';

const EVENTS_A_STATEMENT = 100_000;
/** These match an id in a whole envelope, and in a short one. A copy keeps the two groups, and has its own number between them. */
const WHOLE_ID = '([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{7})[0-9a-f]{5}()';
const SHORT_ID = '([" ][A-Za-z0-9+/]{16})[A-Za-z0-9+/]{5}([AQgw](?= ))';
const ID = `case when envelope -> 'specversion' is null then '${SHORT_ID}' else '${WHOLE_ID}' end`;

/**
 * Copies all that one stopped service has stored under ids with `mark`, such as `past-`. Copy 7 of `past-1` is `past-00007-1`.
 * Call it once for each mark and service. If the store does not hold its log, the relay publishes the copies after the next start.
 * @param url a superuser's URL of the service's database, or of its schema under `serve`
 */
export function multiply(url: string, mark: string, copies: number): Promise<void> {
  const tag = `lpad(to_hex(k), 5, '0')`;
  const renamed = (column: string) => `replace(${column}::text, '${mark}', '${mark}' || ${tag} || '-')`;
  const views = schemaNamed(url, 'views');
  const columnsByTable = {
    levels: `${renamed('name')}, revision, free, held, spent, ${renamed('data')}::json`,
    timers: `${renamed('id')}, due_at, ${renamed('data')}::json`,
    [`${views}.rows`]: `generation, ${renamed('key')}, ${renamed('data')}::json, ${renamed('terms')}::text[]`,
    [`${views}.terms`]: `generation, ${renamed('term')}, ${renamed('key')}`,
    [`${views}.streams`]: `generation, ${renamed('stream')}, version`,
  };
  const copyEvents = `
    with keys as materialized (
      select k, key, case when (select holds_log()) then partition_for_key(${renamed('key')}, partitions) end as part
      from generate_series($1::int, $2) k, (select distinct key from originals) o, pinned_partitions),
    ends as materialized (
      select part, (select coalesce(max(log_offset), -1) from events where log_partition = part) as last from keys group by part),
    added as (
      insert into events (stream, version, envelope, log_partition, log_offset)
      select ${renamed('stream')}, version, replace(${renamed('envelope')}, chr(1), ${tag})::json, part, log_offset
      from (
        select *, last + row_number() over (partition by part order by k, position) as log_offset
        from keys join originals using (key) left join ends using (part) order by k, position) placed
      returning position)
    insert into outbox_log (id) select position from added where (select not (follows_position or holds_log()) from relay_mode)`;

  return withClient(url, async (client) => {
    // The role `replica` turns off the trigger that would place each event by itself.
    await client.query(
      `set search_path = ${schemaOf(url) ?? 'public'}; set session_replication_role = replica; set work_mem = '256MB'`,
    );
    const { rowCount } = await client.query(`
      create temp table originals as
      select position, stream, version, envelope ->> 'partitionkey' as key, regexp_replace(envelope::text, ${ID}, '\\1' || chr(1) || '\\2', 'g') as envelope
      from events where strpos(stream, '${mark}') > 0`);
    const step = Math.ceil(EVENTS_A_STATEMENT / (rowCount || 1));
    for (let k = 1; k <= copies; k += step) await client.query(copyEvents, [k, Math.min(copies, k + step - 1)]);
    for (const [table, columns] of Object.entries(columnsByTable))
      if ((await client.query('select where to_regclass($1) is not null', [table])).rowCount)
        await client.query(`
          with marked as materialized (select * from ${table} t where strpos(t::text, '${mark}') > 0)
          insert into ${table} select ${columns} from generate_series(1, ${copies}) k, marked order by k`);
  });
}
