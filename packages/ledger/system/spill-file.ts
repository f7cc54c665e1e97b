import { accessSync, constants } from 'node:fs';
import { tmpdir } from 'node:os';
import type { DatabaseSync } from 'node:sqlite';
import type { Spill, SpilledTable } from '../states.ts';

const PAGE = 500;
const CACHE_KIB = 16_384;

/**
 * Spills to a temporary SQLite file, which is opened at the first need and has no name: it is gone when the process ends,
 * however it ends. Where no temporary folder can be written, the states stay in memory, as text outside of the heap.
 */
export function createSpillFile(): Spill & { close(): void } {
  let database: DatabaseSync | undefined;
  let tables = 0;
  return {
    createTable: () => createTable((database ??= open()), `states_${(tables += 1)}`),
    close: () => database?.close(),
  };
}

function open(): DatabaseSync {
  const sqlite = process.getBuiltinModule('node:sqlite');
  const database = new sqlite.DatabaseSync(canWrite(tmpdir()) ? '' : ':memory:');
  database.exec(`pragma journal_mode = off; pragma synchronous = off; pragma cache_size = -${CACHE_KIB}`);
  return database;
}

function canWrite(folder: string): boolean {
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** Creates a spill table. Keys are stored as JSON, since SQLite does not keep NUL or half a surrogate pair. */
function createTable(database: DatabaseSync, name: string): SpilledTable {
  database.exec(`create table ${name} (place integer primary key, key text not null unique, state text not null)`);
  const find = database.prepare(`select state from ${name} where key = ?`);
  const put = database.prepare(
    `insert into ${name} (key, state) values (?, ?) on conflict (key) do update set state = excluded.state`,
  );
  const list = database.prepare(`select place, key, state from ${name} where place > ? order by place limit ${PAGE}`);
  return {
    get: (key) => find.get(JSON.stringify(key))?.state as string | undefined,
    put(entries) {
      database.exec('begin');
      for (const [key, json] of entries) put.run(JSON.stringify(key), json);
      database.exec('commit');
    },
    *entries() {
      for (let page = list.all(0); page.length > 0; page = list.all(Number(page.at(-1)?.place)))
        for (const { key, state } of page) yield [JSON.parse(String(key)) as string, String(state)];
    },
  };
}
