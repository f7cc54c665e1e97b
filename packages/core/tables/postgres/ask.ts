import type pg from 'pg';

/** Runs one of our own statements, and returns its rows. */
export type Ask = <Row extends pg.QueryResultRow>(text: string, ...values: unknown[]) => Promise<Row[]>;
