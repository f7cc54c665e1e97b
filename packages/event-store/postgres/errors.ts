import { sqlstate } from '@tradewind/chassis/postgres/errors.ts';
import { CONFLICTS } from '@tradewind/chassis/postgres/pool.ts';
import { PreconditionFailed } from '@tradewind/chassis/postgres/shared/preface.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { storeErrors } from '../port.ts';
import { REPLACED } from './identify.ts';

/** SQLSTATE classes of errors that no retry changes: data exception, integrity violation, program limit exceeded. */
const INVALID_CLASSES: readonly string[] = ['22', '23', '54'];
/** The SQLSTATE raised when a level would become negative because another writer took from it meanwhile. */
const CHECK_VIOLATION = '23514';
/**
 * SQLSTATEs with which the server aborts a statement in favour of another writer. Nothing was written, and a retry may
 * help.
 */
const TRANSIENT: ReadonlySet<string | undefined> = new Set([...CONFLICTS, CHECK_VIOLATION]);

/**
 * The SQLSTATE that `begin_append` raises if a restore has recreated the table `events` since the connection opened.
 */
const TABLE_REPLACED = 'TW001';

/** The SQLSTATE of an append to a stream that has expired, and of the expiry of a stream that was appended to. */
const EXPIRY_CONFLICT = 'TW010';

/** SQLSTATEs that appends get in normal operation, after which the connection stays open. */
export const EXPECTED_SQLSTATES = [...INVALID_CLASSES, ...CONFLICTS, EXPIRY_CONFLICT];

/** Whether the server aborted the statement in favour of another one. */
export function isTransientConflict(error: unknown): boolean {
  return TRANSIENT.has(sqlstate(error));
}

/** Maps an error of the driver or the server to the port's error. */
export function toStoreError(error: unknown): CodedError {
  if (error instanceof CodedError) return error;
  const detail = error instanceof Error ? error.message : String(error);
  const isReplaced = sqlstate(error) === TABLE_REPLACED || (error instanceof PreconditionFailed && detail === REPLACED);
  if (isReplaced) return storeErrors.error('store-unchecked', detail, { cause: error });
  if (sqlstate(error) === EXPIRY_CONFLICT) return storeErrors.error('stream-conflict', detail, { cause: error });
  const invalid = INVALID_CLASSES.includes(sqlstate(error)?.slice(0, 2) ?? '');
  return storeErrors.error(invalid ? 'event-invalid' : 'store-unavailable', detail, { cause: error });
}
