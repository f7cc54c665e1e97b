import type { DatabaseSync, StatementSync } from 'node:sqlite';
import type { SpilledTable } from '../tables.ts';

export const PAGE = 500;
/** The memory in which SQLite caches the pages of one file. The operating system caches the rest. */
export const CACHE_KIB = 4_096;
export const COLUMNS = 'place integer primary key, key text not null unique, state text not null';

/** Opens a database. The module is loaded only now, since a small check needs none. */
export function openSqlite(file: string): DatabaseSync {
  return new (process.getBuiltinModule('node:sqlite').DatabaseSync)(file);
}

/**
 * Reads and writes a table that has `COLUMNS`. Keys are stored as JSON, since SQLite does not keep NUL or half a
 * surrogate pair.
 * @param onChange further assignments for a row that is written again, each after a comma.
 */
export function sqliteTable(database: DatabaseSync, name: string, onChange = ''): SpilledTable {
  const find = database.prepare(`select state from ${name} where key = ?`);
  const put = database.prepare(
    `insert into ${name} (key, state) values (?, ?) on conflict (key) do update set state = excluded.state${onChange}`,
  );
  const list = database.prepare(`select place, key, state from ${name} where place > ? order by place limit ${PAGE}`);
  return {
    get: (key) => find.get(JSON.stringify(key))?.state as string | undefined,
    put(entries) {
      for (const [key, json] of entries) put.run(JSON.stringify(key), json);
    },
    *entries() {
      for (const { key, state } of pagedRows(list)) yield [JSON.parse(String(key)) as string, String(state)];
    },
    clear: () => database.exec(`delete from ${name}`),
  };
}

/** Lists all rows of a paged query, whose parameter is the `place` column of the previous page's last row. */
export function* pagedRows(list: StatementSync): Iterable<Record<string, unknown>> {
  for (let page = list.all(0); page.length > 0; page = list.all(Number(page.at(-1)?.place))) yield* page;
}
