/** The header by which the gateway offers to wait for the writes that a read's `after` names. Its value is a `ReadWait`. */
export const READ_WAIT = 'x-read-wait';

/**
 * What a service does if its view lacks a write. It waits `briefly` and then answers 202, or it answers 202 at once for a
 * wait `at-gateway`, or it answers `view-behind` because the wait is `over`.
 */
export const READ_WAITS = ['briefly', 'at-gateway', 'over'] as const;
export type ReadWait = (typeof READ_WAITS)[number];

/** The header of the 202 by which a service asks for the same read later. Its value is the channel on which the write is hinted. */
export const READ_PENDING = 'x-read-pending';

/** The header of that 202 which says how much longer the read may wait, in milliseconds. */
export const READ_MAX_WAIT = 'x-read-patience';
