import type { Clock } from '@tradewind/chassis/clock.ts';
import type { OutboxLane } from '../outbox.ts';
import { storeErrors } from '../port.ts';
import type { Database, Statement } from './database.ts';

/** For each lane, the table in which an insert draws the next position from the sequence. */
const TABLE: Record<OutboxLane, string> = { log: 'events', tasks: 'outbox_tasks' };

const writersOf = (lane: OutboxLane) => `array(
  select virtualtransaction from pg_locks
  where relation = '${TABLE[lane]}'::regclass and database = (select oid from pg_database where datname = current_database())
    and mode = 'RowExclusiveLock' and granted)`;

/**
 * Builds the query for a lane's last position and its `writers`, the open transactions that may have written to its
 * table.
 */
const createQuery = (lane: OutboxLane): Statement => ({
  name: `horizon-${lane}`,
  text: `
    select case when p.is_called then p.last_value else 0 end::float8 as given, ${writersOf(lane)} as writers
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

const END_OF_EVENTS = {
  name: 'end-of-events',
  text: `select max(position)::float8 as end, ${writersOf('log')} as writers from events having max(position) > $1`,
};

/**
 * Returns the position of the newest event, once no event can appear below it. It waits for writers as `HighWaterMark` does.
 * @returns undefined if no event follows `after`
 * @throws CodedError `store-unavailable`
 */
export async function findSettledEnd(
  database: Database,
  clock: Clock,
  after: number,
  maxWaitMs = 5_000,
): Promise<number | undefined> {
  const read = async () => (await database.query<{ end: number; writers: string[] }>(END_OF_EVENTS, [after]))[0];
  const [first, began] = [await read(), clock.elapsed()];
  for (let last = first; last?.writers.some((writer) => first?.writers.includes(writer)); last = await read()) {
    const waitedMs = clock.elapsed() - began;
    if (waitedMs > maxWaitMs)
      throw storeErrors.error('store-unavailable', 'a transaction that writes events stays open');
    await clock.sleep(5 + waitedMs / 4);
  }
  return first?.end;
}
