import { crc32 } from 'node:zlib';
import pg from 'pg';
import type { ForeignKey } from './catalog.ts';
import { ALL_TENANTS, CURRENT_TENANT } from './row-security.ts';

// PostgreSQL applies no policy to `truncate`, nor to the check of a foreign key. These triggers do it.

/** Triggers run in the order of their names, and this prefix comes before the `RI_` of a foreign key's own triggers. */
export const TRIGGER_PREFIX = '(tradewind) ';
export const TRUNCATE_TRIGGER = `${TRIGGER_PREFIX}truncate`;
/** The comment on a key's trigger which says that the rows from before the trigger are right too. */
export const VALIDATED = 'No row refers to another tenant.';

const FOR_ONE_TENANT = `${CURRENT_TENANT} is not null and current_setting('${ALL_TENANTS}', true) is distinct from 'on'`;

/**
 * Creates the functions of the triggers. `check_reference` reads its key from the catalogue, so that no later migration finds
 * a dependency in its way. It fails alike for a row that is missing and for a row of another tenant.
 */
export function createTriggerFunctions(own: string): string {
  return `
    create function ${own}.refuse_truncate() returns trigger language plpgsql as $$ begin
      raise insufficient_privilege using message = format('truncate would empty %I for all tenants: use delete', tg_table_name);
    end $$;
    create function ${own}.check_reference() returns trigger language plpgsql as $$
    declare test text; is_broken bool;
    begin
      select format(
          'select case when row(%s) is not distinct from row(%s) or exists (select from %s t where t.tenant = ($1).tenant and %s) then false else exists (select from %s t where t.tenant = ($1).tenant and %s) end',
          string_agg(format('($1).%I', c.attname), ', '), string_agg(format('($2).%I', c.attname), ', '),
          k.confrelid::regclass, string_agg(format('t.%I = ($1).%I', p.attname, c.attname), ' and '),
          tg_relid::regclass, string_agg(format('t.%1$I = ($1).%1$I', c.attname), ' and '))
      into test from pg_constraint k cross join unnest(k.conkey, k.confkey) pair (own, other)
        join pg_attribute c on (c.attrelid, c.attnum) = (k.conrelid, pair.own)
        join pg_attribute p on (p.attrelid, p.attnum) = (k.confrelid, pair.other)
      where k.conrelid = tg_relid and k.conname = tg_argv[0]::name group by k.confrelid;
      if test is not null then execute test into is_broken using new, old; end if;
      if is_broken then
        raise foreign_key_violation using schema = tg_table_schema, table = tg_table_name, constraint = tg_argv[0],
          message = format('insert or update on table "%s" violates foreign key constraint "%s"', tg_table_name, tg_argv[0]);
      end if;
      return null;
    end $$`;
}

export function createTruncateTrigger(own: string, table: string): string {
  return `create trigger "${TRUNCATE_TRIGGER}" before truncate on ${table}
    when (${FOR_ONE_TENANT}) execute function ${own}.refuse_truncate()`;
}

/** The name changes with the key's definition, so that the rows are validated again. */
export function triggerNameOf({ name, parent, join, timing }: ForeignKey): string {
  return `${TRIGGER_PREFIX}key ${crc32([name, parent, join, timing].join()).toString(16)}`;
}

export function createKeyTrigger(own: string, table: string, key: ForeignKey): string {
  return `create constraint trigger "${triggerNameOf(key)}" after insert or update on ${table}
    ${key.timing === 'immediate' ? '' : 'initially deferred'} for each row
    when (${FOR_ONE_TENANT}) execute function ${own}.check_reference(${pg.escapeLiteral(key.name)})`;
}
