import { sqlstate } from '@tradewind/chassis/postgres/errors.ts';
import { CONFLICTS } from '@tradewind/chassis/postgres/pool.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { storeErrors } from '../port.ts';

/** SQLSTATE classes of errors that no retry changes: data exception, integrity violation, program limit exceeded. */
const INVALID_CLASSES: readonly string[] = ['22', '23', '54'];
/** A level would have become negative by what another writer took meanwhile. */
const CHECK_VIOLATION = '23514';
/** The server aborted the statement for another writer: nothing was written, and a retry may help. */
const TRANSIENT: ReadonlySet<string | undefined> = new Set([...CONFLICTS, CHECK_VIOLATION]);

/** What the server answers to appends in normal operation: the connection stays open. */
export const EXPECTED_SQLSTATES = [...INVALID_CLASSES, ...CONFLICTS];

/** Whether the server aborted the statement in favour of another one. */
export function isTransientConflict(error: unknown): boolean {
  return TRANSIENT.has(sqlstate(error));
}

/** The port's error for what the driver or the server threw. */
export function toStoreError(error: unknown): CodedError {
  if (error instanceof CodedError) return error;
  const detail = error instanceof Error ? error.message : String(error);
  const invalid = INVALID_CLASSES.includes(sqlstate(error)?.slice(0, 2) ?? '');
  return storeErrors.error(invalid ? 'event-invalid' : 'store-unavailable', detail, { cause: error });
}
