import { CodedError, type ErrorCatalogue } from '@tradewind/messages/errors.ts';
import pg from 'pg';

/** SQLSTATE classes of permanent errors: data exception, integrity violation, syntax or access rule, program limit. */
const PERMANENT_ERROR_CLASSES = new Set(['22', '23', '42', '54']);

/** SQLSTATE classes of transient errors: connection, resources, and a statement that was cancelled or ended. */
const MOMENTARY_ERROR_CLASSES = new Set(['08', '53', '57']);

/** Returns the code of an error from the server. Do not match its message: the server may translate it. */
export function sqlstate(error: unknown): string | undefined {
  return error instanceof pg.DatabaseError ? error.code : undefined;
}

/** Whether the server refused the statement itself, so that no retry helps. */
export function isPermanent(error: unknown): boolean {
  return PERMANENT_ERROR_CLASSES.has(sqlstate(error)?.slice(0, 2) ?? '');
}

/**
 * Whether a failed call means that the server does not offer a SQL function to this user: any SQLSTATE that is not
 * transient.
 */
export function isNotOffered(error: unknown): boolean {
  const code = sqlstate(error);
  return code !== undefined && !MOMENTARY_ERROR_CLASSES.has(code.slice(0, 2));
}

/**
 * Makes the function that wraps transient errors of the driver or the server in a port's own error.
 * @param code for a server that does not answer: a retry may help. Permanent errors stay as they are.
 */
export function mapTransientErrors<Code extends string>(
  errors: ErrorCatalogue<Code>,
  code: Code,
): (error: unknown) => unknown {
  return (error) => {
    if (error instanceof CodedError || isPermanent(error)) return error;
    return errors.error(code, error instanceof Error ? error.message : String(error), { cause: error });
  };
}

/**
 * Builds an SQL expression that is 0, or fails its statement with an error that quotes a reason. Plain SQL cannot raise
 * an error, so the reason is cast to a number.
 * @param reason an SQL expression of a text.
 */
export function toAssertion(condition: string, reason: string): string {
  return `(case when ${condition} then '0' else ${reason} end)::int`;
}

/** @throws `error` again, unless it says that a table does not exist */
export function ignoreMissingTable(error: unknown): undefined {
  if (sqlstate(error) !== '42P01') throw error;
}
