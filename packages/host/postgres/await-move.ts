import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import type { StartupRetryWindow } from '../startup-retry.ts';
import { withConnection } from './with-connection.ts';

/**
 * The table in which `tradewind move` notes that it fills a database. It has one row, whose `handed_over` is null until
 * the database is complete, and whose `awaited_at` tells the move that a service is ready to take the database over.
 */
export const MOVE_STATE = 'tradewind_move.state';

const POLL_MS = 50;
const HAS_STATE = `select from pg_tables where schemaname || '.' || tablename = '${MOVE_STATE}'`;
const IS_AWAITED = `
  with told as (
    update ${MOVE_STATE} set awaited_at = now()
    where handed_over is null and coalesce(awaited_at < now() - interval '1 second', true)
  )
  select from ${MOVE_STATE} where handed_over is null`;

/**
 * Waits, without a time limit, while a move is filling a database. A service that used a part of its data would answer
 * wrongly, and write events that collide with those still to come.
 * @throws CodedError `server-refused` · `server-unreachable`; Error if the process is told to stop meanwhile
 */
export async function awaitMove(url: string, { clock, logger, signal }: StartupRetryWindow): Promise<void> {
  const isComplete = await withConnection(url, async (connection) => {
    if ((await connection.query(HAS_STATE)).rowCount === 0 || !(await isAwaited(connection))) return true;
    logger.warn('the start waits until `tradewind move` has filled the database');
    for (; !signal.aborted; await clock.sleep(POLL_MS, signal)) if (!(await isAwaited(connection))) return true;
    return false;
  });
  if (!isComplete) throw new Error('stopped while `tradewind move` has not handed the database over');
}

async function isAwaited(connection: Connection): Promise<boolean> {
  return (await connection.query(IS_AWAITED)).rowCount === 1;
}

/** Whether a move is filling a database. Unlike a service, the caller does not tell the move that it waits. */
export function isBeingFilled(url: string): Promise<boolean> {
  const has = async (connection: Connection, query: string) => (await connection.query(query)).rowCount === 1;
  return withConnection(
    url,
    async (connection) =>
      (await has(connection, HAS_STATE)) && has(connection, `select from ${MOVE_STATE} where handed_over is null`),
  );
}
