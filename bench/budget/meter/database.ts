import type pg from 'pg';
import { addTo, type Counts, type Sample } from '../counts.ts';

/**
 * The settings of a server whose work is counted. The budget vacuums by itself, between its loads. Without checkpoints,
 * no load pays for the first change of a page.
 */
export const METERED_SETTINGS = {
  shared_preload_libraries: 'pg_stat_statements',
  autovacuum: 'off',
  checkpoint_timeout: '1d',
  max_wal_size: '10GB',
};

/** The meter's own statements run in the database `postgres`. The parameter says whether the texts are wanted. */
const STATEMENTS = `
  select concat_ws(' ', dbid, userid, queryid) as id, datname || ': ' || query as text, calls::float8,
    (shared_blks_hit + shared_blks_read)::float8 as buffers
  from pg_stat_statements($1) join pg_database d on d.oid = dbid where datname <> 'postgres'`;

/** `begin`, `commit` and the preface of a transaction go with another statement's round trip. */
const FRAMING = /^\S+: (select where concat|set transaction_isolation|begin|commit)/i;

/** The statistics of tables may be ten seconds old, so the rows are counted in the WAL. */
const WRITTEN = `
  select coalesce(sum(count) filter (where "resource_manager/record_type" ~ '^Heap/(INSERT|UPDATE|HOT_UPDATE|DELETE)'), 0)::float8 as rows,
    coalesce(sum(record_size), 0)::float8 / 1024 as wal
  from pg_get_wal_stats($1, $2, true) where "resource_manager/record_type" !~ '^LogicalMessage'`;

/** Writes and flushes a record, and returns its end. The server's own flushed position may lie within a record. */
const MARK = `select pg_logical_emit_message(false, 'budget', '', flush => true) as position`;

/** The origin of what is written. That of a statement is its database, a colon and its text. */
export const WAL = 'the WAL';

interface Statement {
  id: string;
  text: string;
  calls: number;
  buffers: number;
}

/** Counts the work of one PostgreSQL server, in all its databases. */
export class DatabaseMeter {
  readonly #client: pg.Client;
  readonly #statements = new Map<string, Statement>();
  #position: string | undefined;

  /** @param client is connected to the database `postgres`, as a superuser */
  constructor(client: pg.Client) {
    this.#client = client;
  }

  async start(): Promise<void> {
    await this.#client.query('create extension pg_stat_statements; create extension pg_walinspect');
  }

  /** Adds the work since the previous call: that of each kind of statement, and what was written. */
  async addTo(sample: Sample): Promise<void> {
    for (const { id, text, calls, buffers } of await this.#readStatements()) {
      const before = this.#statements.get(id) ?? { text: text.replace(/\s+/g, ' '), calls: 0, buffers: 0 };
      this.#statements.set(id, { id, text: before.text, calls, buffers });
      if (calls === before.calls || FRAMING.test(before.text)) continue;
      addTo(sample, before.text, { statements: calls - before.calls, buffers: buffers - before.buffers });
    }
    addTo(sample, WAL, await this.#countWritten());
  }

  /** The texts lie in a file, so they are read only if a statement is new. */
  async #readStatements(): Promise<Statement[]> {
    const read = async (withTexts: boolean) => (await this.#client.query<Statement>(STATEMENTS, [withTexts])).rows;
    const statements = await read(false);
    return statements.every(({ id }) => this.#statements.has(id)) ? statements : read(true);
  }

  async #countWritten(): Promise<Counts> {
    const from = this.#position;
    const { rows } = await this.#client.query<{ position: string }>(MARK);
    this.#position = rows[0]?.position;
    if (from === undefined) return { rows: 0, wal: 0 };
    return (await this.#client.query<Counts>(WRITTEN, [from, this.#position])).rows[0] ?? {};
  }
}
