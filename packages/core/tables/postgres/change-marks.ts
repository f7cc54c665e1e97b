import type { ChangePosition, TableChanges } from '../port.ts';
import type { Ask } from './ask.ts';

// A mark says which transaction has last changed a slot. Marks are overwritten, so their table has a fixed limit of rows.

/** Writes that name no slot are spread over this many by their connections, so that they do not wait for each other. */
const UNNAMED_SLOTS = 1_024;

/** The free space lets an update stay in its page, where it needs neither a new index entry nor a vacuum. */
export function marksMigration(schema: string): string {
  return `create table ${schema}.marks (slot int primary key, changed_by xid8 not null) with (fillfactor = 50)`;
}

export function toMarking(schema: string, slot: number | undefined): string {
  return `insert into ${schema}.marks values (${slot ?? `-1 - pg_backend_pid() % ${UNNAMED_SLOTS}`}, pg_current_xact_id())
    on conflict (slot) do update set changed_by = excluded.changed_by`;
}

/**
 * Finds the marks of the transactions that this statement sees, and that an earlier snapshot did not. So it misses no commit, in
 * whichever order they happen. A mark that was copied from another server may lie in the future, and is left out.
 */
export async function readMarks(ask: Ask, schema: string, since: ChangePosition | undefined): Promise<TableChanges> {
  const [found] = await ask<ChangePosition & { slots: number[] }>(
    `select extract(epoch from pg_postmaster_start_time())::text as run, pg_current_snapshot()::text as snapshot,
       (select coalesce(json_object_agg(projection, revision), '{}') from ${schema}.states) as revisions,
       array(select slot from ${schema}.marks
         where changed_by >= pg_snapshot_xmin($1::pg_snapshot) and not pg_visible_in_snapshot(changed_by, $1::pg_snapshot)
           and pg_visible_in_snapshot(changed_by, (select pg_current_snapshot()))) as slots`,
    since?.snapshot ?? null,
  );
  const { slots, ...position } = found as NonNullable<typeof found>;
  return { position, slots: since?.run === position.run ? slots : undefined };
}
