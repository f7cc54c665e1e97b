/**
 * The header by which the gateway offers to wait for the writes that a read's `after` names. Its value is the time that
 * the read has waited so far, in milliseconds. A service then waits only briefly itself, and only at the first request.
 */
export const READ_WAITED = 'x-read-waited';

/** The header of the 202 by which a service asks for the same read later. Its value is the patience that is left, in milliseconds. */
export const READ_PENDING = 'x-read-pending';
