import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { sourceOf } from '@tradewind/messages/names.ts';
import { selectAttribute } from '@tradewind/messages/stored-envelope.ts';
import { LEVEL_KINDS } from '../levels/kinds.ts';

/** The mark is a row of the store's own tables, so a dump or a move takes it along. */
const LEVEL = LEVEL_KINDS.owner.name;

type Owner = { service: string };

const TABLES = `select to_regclass('events') is not null as "hasEvents", to_regclass('levels') is not null as "hasLevels"`;
const MARK = `select data ->> 'service' as service from levels where name = '${LEVEL}'`;
const SET_MARK = `
  insert into levels (name, revision, free, held, spent, data)
  values ('${LEVEL}', 1, 0, 0, 0, json_build_object('service', $1::text)) on conflict do nothing`;
/** Selects the services that wrote the first and the last events, beginning with the author of the oldest. */
const AUTHORS = `
  select substr(source, length($1) + 1) as service from (
    (select position, ${selectAttribute('source')} as source from events order by position limit 100)
    union all
    (select position, ${selectAttribute('source')} from events order by position desc limit 100)
  ) as ends where starts_with(source, $1) group by source order by min(position)`;

/**
 * Finds another service that the event store belongs to. A store without a mark, as 0.3.0 and earlier left it, is judged
 * by the `source` of its events. Nothing is written, and the tables may be missing or of any release.
 */
export async function findOtherOwner(connection: Connection, service: string): Promise<string | undefined> {
  const [tables] = (await connection.query<{ hasEvents: boolean; hasLevels: boolean }>(TABLES)).rows;
  if (!tables?.hasEvents) return undefined;
  const list = async (text: string, ...values: string[]) =>
    (await connection.query<Owner>({ text, values })).rows.map((row) => row.service);
  const marked = tables.hasLevels ? await list(MARK) : [];
  const owners = marked.length > 0 ? marked : await list(AUTHORS, sourceOf(''));
  return owners.includes(service) ? undefined : owners[0];
}

/** Marks a migrated event store as this service's, unless it has a mark. Of two services at once, one wins. */
export async function markOwner(connection: Connection, service: string): Promise<void> {
  await connection.query({ text: SET_MARK, values: [service] });
}
