import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { LEVEL_KINDS } from '../levels/kinds.ts';

/** The history is a row of the store's own tables, so a restore takes it back together with the events. */
const LEVEL = LEVEL_KINDS.history.name;

const READ = `select data from levels where name = '${LEVEL}'`;
const FIND_LIVING = `
  select from levels, jsonb_each(data::jsonb) as process
  where name = '${LEVEL_KINDS.retentionProcess.name}all' and (process.value->>'until')::numeric > extract(epoch from now()) * 1000`;
const WRITE = `
  insert into levels as l (name, revision, free, held, spent, data) values ('${LEVEL}', 1, 0, 0, 0, $1)
  on conflict (name) do update set revision = l.revision + 1, data = excluded.data`;

/** Reads what a store remembers of the declarations that have started on it; undefined if none has. */
export async function readHistory(connection: Connection): Promise<unknown> {
  return (await connection.query<{ data: unknown }>(READ)).rows[0]?.data;
}

export async function writeHistory(connection: Connection, history: unknown): Promise<void> {
  await connection.query({ text: WRITE, values: [JSON.stringify(history)] });
}

/** Whether a process is registered in this store. One that was killed counts until its registration expires. */
export async function hasLivingProcess(connection: Connection): Promise<boolean> {
  return (await connection.query(FIND_LIVING)).rows.length > 0;
}
