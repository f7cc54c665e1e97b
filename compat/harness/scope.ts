import { releases } from '../releases.ts';

/** The releases that are installed and started. With `COMPAT_SHORT=1`, that is only the newest. */
export const startedReleases = process.env['COMPAT_SHORT'] === '1' ? releases.slice(-1) : releases;
