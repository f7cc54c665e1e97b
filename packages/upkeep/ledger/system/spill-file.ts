import { accessSync, constants } from 'node:fs';
import { tmpdir } from 'node:os';
import type { DatabaseSync } from 'node:sqlite';
import type { Spill } from '../tables.ts';
import { CACHE_KIB, COLUMNS, openSqlite, sqliteTable } from './sqlite-table.ts';

/**
 * Spills to a temporary SQLite file, which is opened at the first need and has no name: it is gone when the process ends,
 * however it ends. Where no temporary folder can be written, the states stay in memory, as text outside of the heap.
 */
export function createSpillFile(): Spill & { close(): void } {
  let database: DatabaseSync | undefined;
  let tables = 0;
  return {
    createTable() {
      const name = `states_${(tables += 1)}`;
      (database ??= open()).exec(`create table ${name} (${COLUMNS})`);
      return sqliteTable(database, name);
    },
    close: () => database?.close(),
  };
}

/** Opens the file in one transaction that is never committed, which saves SQLite a lock for each statement. */
function open(): DatabaseSync {
  const database = openSqlite(canWrite(tmpdir()) ? '' : ':memory:');
  database.exec(`pragma journal_mode = off; pragma synchronous = off; pragma cache_size = -${CACHE_KIB}; begin`);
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
