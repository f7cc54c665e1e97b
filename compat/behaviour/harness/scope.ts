import { releases } from '../../releases.ts';

/** `COMPAT_SHORT=1` starts no release but the newest, and leaves out the tests in which today's code takes no part. */
export const isShort = process.env['COMPAT_SHORT'] === '1';

/** The releases that are installed and started. */
export const startedReleases = isShort ? releases.slice(-1) : releases;

/**
 * The releases that are also tested without today's code. A release never changes, and passed these tests when it was
 * the newest, so only `COMPAT_LONG=1` repeats them for the older ones.
 */
export const testedAlone = process.env['COMPAT_LONG'] === '1' ? startedReleases : releases.slice(-1);
