import { closeSync, openSync, readSync, rmSync } from 'node:fs';
import type { DatabaseSync } from 'node:sqlite';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { ledgerErrors } from '../errors.ts';
import type { SavedTable, StateFile } from '../tables.ts';
import { Sums } from '../sums.ts';
import { CACHE_KIB, COLUMNS, openSqlite, PAGE, pagedRows, sqliteTable } from './sqlite-table.ts';

/** The SQLite application id that marks a ledger state file, and its byte offset in the file's header. */
const APPLICATION_ID = 0x54_57_4c_53;
const APPLICATION_ID_AT = 68;
/** SQLite's primary result codes. */
const BUSY = 5;
const DAMAGED = [11, 26];

const SCHEMA = `
  create table if not exists checkpoint (json text not null);
  create table if not exists kept (id integer primary key, name text not null unique, sums text not null default '[]')`;

/**
 * Lends a state file to one check, and creates the file if there is none. All that the check writes is one transaction,
 * so a check that is killed leaves the state of the one before. A damaged file is replaced, and `use` is called again.
 * @throws CodedError `ledger-state-in-use` · `ledger-state-unusable`
 */
export async function withStateFile<Result>(path: string, use: (file: StateFile) => Promise<Result>): Promise<Result> {
  claim(path);
  try {
    return await lend(path, use).catch((error: unknown) => {
      // SQLite does not detect corruption within a text value, which shows as a JSON syntax error instead.
      if (!DAMAGED.includes(resultCode(error) ?? 0) && !(error instanceof SyntaxError)) throw error;
      for (const each of [path, `${path}-journal`]) rmSync(each, { force: true });
      claim(path);
      return lend(path, use);
    });
  } catch (cause) {
    const code = resultCode(cause);
    if (code === undefined) throw cause;
    if (code === BUSY) throw ledgerErrors.error('ledger-state-in-use', `another check is using ${path}`, { cause });
    throw unusable(path, cause);
  }
}

/** Creates the file for its owner alone, and makes sure that no file of another kind is overwritten. */
function claim(path: string): void {
  const header = Buffer.alloc(APPLICATION_ID_AT + 4);
  let bytes: number;
  try {
    const descriptor = openSync(path, 'a+', 0o600);
    bytes = readSync(descriptor, header, 0, header.length, 0);
    closeSync(descriptor);
  } catch (cause) {
    throw unusable(path, cause);
  }
  if (bytes > 0 && header.readUInt32BE(APPLICATION_ID_AT) !== APPLICATION_ID)
    throw ledgerErrors.error('ledger-state-unusable', `${path} is not the state of a ledger check: name another file`);
}

async function lend<Result>(path: string, use: (file: StateFile) => Promise<Result>): Promise<Result> {
  const database = openSqlite(path);
  try {
    // The lock is held until the file is closed, also between transactions.
    database.exec(`
      pragma locking_mode = exclusive; pragma journal_mode = truncate; pragma cache_size = -${CACHE_KIB};
      begin exclusive; pragma application_id = ${APPLICATION_ID}; ${SCHEMA}; commit; begin`);
    return await use(stateFile(database));
  } finally {
    database.close();
  }
}

function stateFile(database: DatabaseSync): StateFile {
  const tables: { saveSums(): void }[] = [];
  return {
    checkpoint: () => database.prepare('select json from checkpoint').get()?.json as string | undefined,
    reset() {
      for (const { id } of database.prepare('select id from kept').all())
        database.exec(`drop table kept_${Number(id)}`);
      // The file shrinks to nothing, so that it keeps no trace of old states, and new pages need no journal.
      database.exec('delete from kept; delete from checkpoint; commit; vacuum; begin');
    },
    openTable(name) {
      const table = savedTable(database, name);
      tables.push(table);
      return table;
    },
    commit(checkpoint) {
      for (const table of tables) table.saveSums();
      database.exec('delete from checkpoint');
      database.prepare('insert into checkpoint values (?)').run(checkpoint);
      database.exec('commit');
    },
  };
}

/**
 * Opens a table of the state file. Each row keeps the counts of its last verdict, so that they can be subtracted from
 * the table's totals when the row is judged again.
 */
function savedTable(database: DatabaseSync, name: string): SavedTable & { saveSums(): void } {
  database.prepare('insert or ignore into kept (name) values (?)').run(name);
  const listed = database.prepare('select id, sums from kept where name = ?').get(name);
  const table = `kept_${Number(listed?.id)}`;
  const sums = new Sums(String(listed?.sums));
  database.exec(`
    create table if not exists ${table} (${COLUMNS}, due integer not null default 1, counts text not null default '[]');
    create index if not exists ${table}_due on ${table} (place) where due = 1`);
  const rows = sqliteTable(database, table, ', due = 1');
  const listDue = database.prepare(`
    select place, key, state, counts from ${table} indexed by ${table}_due
    where due = 1 and place > ? order by place limit ${PAGE}`);
  const judged = database.prepare(`update ${table} set due = ?, counts = ? where place = ?`);
  return {
    ...rows,
    *due() {
      for (const { place, key, state, counts: before } of pagedRows(listDue))
        yield {
          key: JSON.parse(String(key)) as string,
          json: String(state),
          record: ({ counts, open }) =>
            void judged.run(Number(open), sums.replace(String(before), counts), Number(place)),
        };
    },
    sums: () => sums.byName(),
    clear() {
      rows.clear();
      sums.clear();
    },
    saveSums: () => void database.prepare('update kept set sums = ? where name = ?').run(sums.toText(), name),
  };
}

function resultCode(error: unknown): number | undefined {
  const { code, errcode = 0 } = (error ?? {}) as { code?: unknown; errcode?: number };
  return code === 'ERR_SQLITE_ERROR' ? errcode & 0xff : undefined;
}

function unusable(path: string, cause: unknown): Error {
  return ledgerErrors.error('ledger-state-unusable', `the state cannot be kept in ${path}: ${errorMessage(cause)}`, {
    cause,
  });
}
