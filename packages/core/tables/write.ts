import { asRecord } from '@tradewind/messages/as-record.ts';
import { personalFieldsOf } from '@tradewind/messages/personal.ts';
import type { z } from 'zod';
import type { Part } from '../parts/part.ts';

export interface TablesWriteOptions<Db = unknown, StandIn = unknown, Row = z.ZodObject, About = string | undefined> {
  /** The id of what is changed. Of the queries with `about`, only those for this id are then read again for their streams. */
  about?: About;
  /** The schema of the rows that `run` returns, if `answer` needs them. They are stored unencrypted with a request's key. */
  row?: Row;
  /** Sends the statements, in a transaction of the request's tenant. Under `owner`, it must return the rows that it has written. */
  run(db: Db): unknown;
  /** Changes the data that stands in for the tables in a simulation, and returns the rows. Default: no row is written. */
  simulate?(db: StandIn): readonly object[] | undefined;
}

/** What the `answer` of a route gets for a write to tables. */
export interface TablesWritten<Row = unknown, About = string | undefined> {
  about: About;
  /** Empty without the option `row`. */
  rows: Row[];
}

/** What the `write` of a route returns to change its service's tables. */
export interface TablesWrite<Result = unknown> extends TablesWriteOptions {
  readonly kind: 'tables-write';
  readonly tables: Part;
  /** A phantom field that is never set. */
  readonly result?: Result;
}

/** @throws TypeError for options that would not do what they seem to */
export function toTablesWrite(tables: Part, options: TablesWriteOptions): TablesWrite {
  const unknown = Object.keys(options).find((name) => !['about', 'row', 'run', 'simulate'].includes(name));
  if (unknown) throw new TypeError(`a write to tables has the option ${unknown}: there are about, row, run, simulate`);
  if (typeof options.run !== 'function') throw new TypeError('a write to tables needs the function run');
  if (options.row && personalFieldsOf('the row of a write to tables', options.row).length > 0)
    throw new TypeError('the row of a write to tables is stored unencrypted: show a personal field with read');
  return { ...options, kind: 'tables-write', tables };
}

export function isTablesWrite(returned: unknown): returned is TablesWrite {
  return asRecord(returned)['kind'] === 'tables-write';
}
