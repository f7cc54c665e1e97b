import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import type pg from 'pg';
import { hasLimit, withoutPage, type Page, type Statement } from './paged-statement.ts';

/**
 * The connection of one call of a query's `run` in an export. It answers the statement for a page from a cursor over the
 * whole list, so the server sorts once, and rows that tie keep their places. The cursors end with the transaction.
 */
export class CursorPage {
  readonly page: Page;
  /** Whether a cursor has filled the page, and so may have more rows. */
  hasMore = false;
  readonly #cursors: Map<string, string>;
  readonly #earlier: Map<string, pg.QueryResult>;
  readonly #results = new Map<string, pg.QueryResult>();
  readonly #counts = new Map<string, number>();
  #fetches = 0;
  #isBypassed = false;

  constructor(limit: number, previous?: CursorPage) {
    this.page = { limit, offset: previous ? previous.page.offset + previous.page.limit : 0 };
    this.#cursors = previous ? previous.#cursors : new Map();
    this.#earlier = previous ? previous.#results : new Map();
  }

  /** Whether the call has read its page from the cursors of the first page, and in no other way. */
  get isFromCursors(): boolean {
    return !this.#isBypassed && this.#fetches > 0 && this.#fetches === this.#cursors.size;
  }

  readonly through = (connection: Connection): Connection => ({
    query: (given) => {
      const statement = typeof given === 'string' ? { text: given } : given;
      const list = withoutPage(statement, this.page);
      // A rollback to a savepoint closes the cursors that were declared since.
      this.#isBypassed ||= hasLimit(list ?? statement, this.page) || /^\s*rollback\b/i.test(statement.text);
      if (this.#isBypassed || typeof given === 'string') return connection.query(given);
      return list ? this.#fetch(connection, given, list) : this.#repeat(connection, given);
    },
  });

  async #fetch(connection: Connection, statement: pg.QueryConfig, list: Statement): Promise<pg.QueryResult> {
    const { text, values = [] } = list;
    // A `run` that reads the clock has another time in each call. The time of the first call holds for the export.
    const key = this.#keyOf([text, values.map((value) => (isTime(value) ? 'time' : value))]);
    if (this.page.offset === 0) {
      const name = `tradewind_export_${this.#cursors.size}`;
      this.#cursors.set(key, name);
      await connection.query({ ...statement, text: `declare ${name} no scroll cursor for ${text}`, values });
    }
    const cursor = this.#cursors.get(key);
    if (cursor === undefined) {
      this.#isBypassed = true;
      return connection.query(statement);
    }
    const result = await connection.query({
      ...statement,
      text: `fetch ${this.page.limit} from ${cursor}`,
      values: [],
    });
    this.#fetches += 1;
    this.hasMore ||= result.rows.length === this.page.limit;
    return Object.assign(result, { command: 'SELECT' });
  }

  /** A statement that each page repeats, such as a total, is sent once, since the snapshot would give the same answer. */
  async #repeat(connection: Connection, statement: pg.QueryConfig): Promise<pg.QueryResult> {
    const { text, values = [] } = statement;
    if (/set_config/i.test(text) || !values.flat().every(isScalar)) return connection.query(statement);
    const key = this.#keyOf(statement);
    const result = this.#earlier.get(key) ?? (await connection.query(statement));
    if (result.command !== 'SELECT' || !result.rows.every((row) => Object.values(row).every(isScalar))) return result;
    this.#results.set(key, result);
    // The user's code may change its rows.
    return { ...result, rows: structuredClone(result.rows) };
  }

  /** Identifies a statement across pages. Equal statements of one call are numbered. */
  #keyOf(statement: object): string {
    const key = JSON.stringify(statement, (_, value: unknown) => (typeof value === 'bigint' ? String(value) : value));
    const count = this.#counts.get(key) ?? 0;
    this.#counts.set(key, count + 1);
    return count + key;
  }
}

function isTime(value: unknown): boolean {
  return value instanceof Date || (typeof value === 'string' && /^\d{4}-\d\d-\d\d[T ]\d\d:/.test(value));
}

function isScalar(value: unknown): boolean {
  return typeof value !== 'object' || value === null || value instanceof Date;
}
