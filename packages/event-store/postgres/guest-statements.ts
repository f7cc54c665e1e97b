import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { explainPrefaceError, toPrefaceText, type Precondition } from '@tradewind/chassis/postgres/shared/preface.ts';
import { standardTypes, type SessionSettings } from '@tradewind/chassis/postgres/standard.ts';
import type pg from 'pg';

const SAVEPOINT = 'savepoint tradewind_append';

/** Sends the store's statements in a caller's transaction, which stays usable if one fails. */
export interface GuestStatements {
  send<Row extends pg.QueryResultRow>(
    statement: { name: string; text: string },
    values: unknown[],
  ): Promise<pg.QueryResult<Row>>;
  /** Takes the last statement back, and so frees its locks. */
  undo(): Promise<unknown>;
}

/** @param settings and `preconditions` are those that the store's own connections have. */
export function guestStatements(
  connection: Connection,
  settings: SessionSettings,
  preconditions: Precondition[],
): GuestStatements {
  const undo = () => connection.query(`rollback to ${SAVEPOINT}`);
  return {
    undo,
    async send<Row extends pg.QueryResultRow>({ text }: { text: string }, values: unknown[]) {
      try {
        await connection.query(`${SAVEPOINT}; ${toPrefaceText(settings, preconditions)}`);
        return await connection.query<Row>({ text, values, types: standardTypes });
      } catch (error) {
        await undo();
        throw explainPrefaceError(error, preconditions);
      }
    },
  };
}
