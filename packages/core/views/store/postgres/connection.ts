import { mapTransientErrors } from '@tradewind/chassis/postgres/errors.ts';
import { viewErrors } from '../../errors.ts';

export const QUERY_TIMEOUT_MS = 30_000;

/**
 * The session settings of the store's connections. Plans are prepared while the tables may be empty, and must still use
 * the indexes. With sequential scans off, some plans look expensive enough to be compiled each time, so `jit` is off
 * too. Each plan is made once: PostgreSQL would plan a statement whose limit is a parameter at each call.
 */
export const SETTINGS = {
  synchronous_commit: 'on',
  enable_seqscan: 'off',
  enable_bitmapscan: 'off',
  jit: 'off',
  plan_cache_mode: 'force_generic_plan',
};

const toViewError = mapTransientErrors(viewErrors, 'view-unavailable');

/**
 * Rethrows a database error.
 * @throws CodedError `view-unavailable` if the server does not answer; its other errors as they are
 */
export function rethrow(error: unknown): never {
  throw toViewError(error);
}
