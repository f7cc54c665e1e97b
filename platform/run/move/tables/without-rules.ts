import type { Session } from '../session.ts';
import type { Table } from './catalog.ts';

const RULES = `
  select format('alter table %s disable trigger %I', tgrelid::regclass, tgname) as suspend,
    format('alter table %s enable %s trigger %I', tgrelid::regclass, case when tgenabled = 'A' then 'always' end, tgname) as restore
  from pg_trigger where tgrelid = any($1::oid[]) and not tgisinternal and tgenabled in ('O', 'A')
  union all
  select format('alter table %s no force row level security', oid::regclass), format('alter table %s force row level security', oid::regclass)
  from pg_class where oid = any($1::oid[]) and relforcerowsecurity
  union all
  select format('alter table %s drop constraint %I', conrelid::regclass, conname),
    format('alter table %s add constraint %I %s', conrelid::regclass, conname, pg_get_constraintdef(oid))
  from pg_constraint where contype = 'f' and conparentid = 0 and $2`;

/**
 * Writes to tables in one transaction, without their triggers, policies and foreign keys. The rows already have what those did in
 * the old database. The foreign keys are checked at the end. Only the tables' owner is needed, not a superuser.
 * @param tables includes either all tables that foreign keys join, or none of them.
 */
export function withoutRules<Result>(target: Session, tables: Table[], write: () => Promise<Result>): Promise<Result> {
  return target.transaction(async () => {
    const oids = tables.map(({ oid }) => oid);
    const areLinked = tables.some(({ isLinked }) => isLinked);
    const rules = await target.rows<{ suspend: string; restore: string }>(RULES, oids, areLinked);
    for (const { suspend } of rules) await target.run(suspend);
    const result = await write();
    for (const { restore } of rules) await target.run(restore);
    return result;
  });
}
