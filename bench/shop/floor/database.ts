import { Batcher } from '@tradewind/chassis/system/batcher.ts';
import pg from 'pg';
import { STOCK_TABLE } from '../peers/stock.ts';

const TABLES = `
  create table events (position bigserial primary key, stream text collate "C", version int, envelope json, unique (stream, version));
  create table receipts (id text collate "C" primary key, answer json);
  ${STOCK_TABLE};
  create table timers (id text collate "C" primary key, due bigint) with (fillfactor = 70);
  create index on timers (due);
  create table rows (key text collate "C" primary key, data json) with (fillfactor = 90);
  set plan_cache_mode = force_generic_plan; set enable_seqscan = off; set jit = off`;

/** The statement that writes each kind of rows from a parameter. */
const WRITES = {
  events: (rows: string) =>
    `insert into events (stream, version, envelope) select * from json_to_recordset(${rows}) as e(stream text, version int, envelope json)`,
  receipts: (rows: string) =>
    `insert into receipts select * from json_to_recordset(${rows}) as r(id text, answer json)`,
  stock: (rows: string) => `
    insert into stock as s select "productId", sum(free), sum(held) from json_to_recordset(${rows}) as c("productId" text, free int, held int) group by 1
    on conflict (product_id) do update set free = s.free + excluded.free, held = s.held + excluded.held`,
  timers: (rows: string) => `insert into timers select * from json_to_recordset(${rows}) as t(id text, due bigint)`,
  endedTimers: (rows: string) => `delete from timers where id = any(array(select json_array_elements_text(${rows})))`,
  rows: (rows: string) => `
    insert into rows select distinct on (key) * from json_to_recordset(${rows}) as r(key text, data json)
    on conflict (key) do update set data = excluded.data`,
};

type Kind = keyof typeof WRITES;
export type Change = Partial<Record<Kind, unknown[] | undefined>>;
export type Commit = (change: Change) => Promise<unknown>;

/** Creates the tables. @returns the function that commits a change, in one statement with all others that wait */
export async function openDatabase(url: string): Promise<Commit> {
  const client = new pg.Client(url);
  await client.connect();
  await client.query(TABLES);
  async function send(changes: Change[]): Promise<undefined[]> {
    const rowsOf = (kind: Kind) => changes.flatMap((change) => change[kind] ?? []);
    const kinds = (Object.keys(WRITES) as Kind[]).filter((kind) => changes.some((change) => change[kind]?.length));
    const text = `with ${kinds.map((kind, at) => `w${at} as (${WRITES[kind](`$${at + 1}`)})`).join()} select`;
    await client.query({ name: kinds.join(), text, values: kinds.map((kind) => JSON.stringify(rowsOf(kind))) });
    return changes.map(() => undefined);
  }
  const batcher = new Batcher({ send, weigh: () => 1, maxWeight: 10_000 });
  return (change) => batcher.add(change);
}
