import type { OutboxLane } from '../outbox.ts';
import type { Database, Statement } from './database.ts';

/** For each lane, the table in which an insert draws the next position from the sequence. */
const TABLE: Record<OutboxLane, string> = { log: 'events', tasks: 'outbox_tasks' };

/**
 * Builds the query for a lane's last position and its `writers`, the open transactions that may have written to its
 * table.
 */
const createQuery = (lane: OutboxLane): Statement => ({
  name: `horizon-${lane}`,
  text: `
    select case when p.is_called then p.last_value else 0 end::float8 as given, array(
      select virtualtransaction from pg_locks
      where relation = '${TABLE[lane]}'::regclass and database = (select oid from pg_database where datname = current_database())
        and mode = 'RowExclusiveLock' and granted
    ) as writers
    from positions p`,
});
const QUERIES = { log: createQuery('log'), tasks: createQuery('tasks') };

/**
 * The position up to which every row that will ever be committed is visible. A transaction locks the table for writing
 * before it gets a position, and keeps the lock until its rows are visible. So a transaction that had a position at one
 * reading has ended by the next reading, or is among the lock holders found then. Once all of those have ended, their
 * rows are visible or never will be, however long that takes. Transaction ids cannot replace the locks: a snapshot's
 * `xmax` is the id after the last transaction that ended, and an open transaction may have that id already.
 */
export class HighWaterMark {
  readonly #database: Database;
  readonly #lane: OutboxLane;
  /** The last position that was assigned to a row, as of the last reading. */
  #given = 0;
  #awaited: { position: number; writers: string[] } | undefined;
  #position = 0;

  constructor(database: Database, lane: OutboxLane) {
    this.#database = database;
    this.#lane = lane;
  }

  /**
   * Reads the high-water mark. Calls must not overlap.
   * @throws CodedError `store-unavailable`
   */
  async read(): Promise<number> {
    const [row] = await this.#database.query<{ given: number; writers: string[] }>(QUERIES[this.#lane]);
    if (!row) return this.#position;
    this.#awaited ??= { position: this.#given, writers: row.writers };
    if (!this.#awaited.writers.some((writer) => row.writers.includes(writer))) {
      this.#position = this.#awaited.position;
      this.#awaited = undefined;
    }
    this.#given = row.given;
    return this.#position;
  }
}
