import pg from 'pg';
import type { SessionSettings } from '../client.ts';
import { sqlstate, toAssertion } from '../errors.ts';

/** An SQL condition without which a transaction must not run. `reason` is a sentence that no other condition has. */
export interface Precondition {
  holds: string;
  reason: string;
}

/** Thrown for a statement that did not run, because a precondition does not hold. */
export class PreconditionFailed extends Error {
  override readonly name = 'PreconditionFailed';
}

const INVALID_TEXT = '22P02';

/** Builds the statement that applies settings to its transaction, and fails unless the preconditions hold. */
export function toPrefaceText(settings: SessionSettings, preconditions: Precondition[]): string {
  return `select where ${toPrefaceExpression(settings, preconditions)} is null`;
}

/** Builds the expression in a preface. */
export function toPrefaceExpression(settings: SessionSettings, preconditions: Precondition[]): string {
  const checks = preconditions.map(({ holds, reason }) => toAssertion(holds, pg.escapeLiteral(reason)));
  // The timer of a transaction is running already, and takes another limit only after it has been stopped.
  const stops = 'transaction_timeout' in settings ? [['transaction_timeout', '0'] as const] : [];
  const changes = [...stops, ...Object.entries(settings)].map(
    ([name, value]) => `set_config(${pg.escapeLiteral(name)}, ${pg.escapeLiteral(value)}, true)`,
  );
  return `concat(${[...checks, ...changes].join(', ')})`;
}

/** Returns `PreconditionFailed` for the error of a preface's check, and any other error as it is. */
export function explainPrefaceError(error: unknown, preconditions: Precondition[]): unknown {
  if (sqlstate(error) !== INVALID_TEXT || !(error instanceof pg.DatabaseError)) return error;
  // The server may translate its message, but not the value that it quotes.
  const failed = preconditions.find(({ reason }) => error.message.includes(reason));
  return failed ? new PreconditionFailed(failed.reason) : error;
}
