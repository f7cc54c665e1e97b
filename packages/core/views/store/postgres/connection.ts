import { mapTransientErrors } from '@tradewind/chassis/postgres/errors.ts';
import { viewErrors } from '../../errors.ts';

export const QUERY_TIMEOUT_MS = 30_000;

/**
 * The session settings of the store's connections. Plans are prepared while the tables may be empty, and must still use
 * the indexes. With sequential scans off, some plans look expensive enough to be compiled each time, so `jit` is off
 * too.
 */
export const SETTINGS = { synchronous_commit: 'on', enable_seqscan: 'off', enable_bitmapscan: 'off', jit: 'off' };

const toViewError = mapTransientErrors(viewErrors, 'view-unavailable');

/**
 * Rethrows a database error.
 * @throws CodedError `view-unavailable` if the server does not answer; its other errors as they are
 */
export function rethrow(error: unknown): never {
  throw toViewError(error);
}
