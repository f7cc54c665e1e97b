import type pg from 'pg';

/**
 * A statement that each connection plans only once. It may read only the catalogue and small tables, since a plan for an empty table
 * would stay while that grows.
 */
export interface Prepared {
  name: string;
  text: string;
}

/** Runs one of our own statements, and returns its rows. */
export type Ask = <Row extends pg.QueryResultRow>(statement: string | Prepared, ...values: unknown[]) => Promise<Row[]>;
