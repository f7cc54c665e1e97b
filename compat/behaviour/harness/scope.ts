import { releases } from '../../releases.ts';

/** `COMPAT_SHORT=1` starts no release but the newest, and leaves out the tests in which today's code takes no part. */
export const isShort = process.env['COMPAT_SHORT'] === '1';

/** The releases that are installed and started. */
export const startedReleases = isShort ? releases.slice(-1) : releases;
