import { FORMAT } from '@tradewind/chassis/postgres/standard.ts';
import { releases, type Release } from '../releases.ts';

/** Returns the format of a release's databases. It is 0 for the releases that had no fence. */
export function formatOf({ format = 0 }: Release): number {
  return format;
}

/** The newest release that today's fence keeps from writing. */
export const newestFencedRelease = findNewest((release) => formatOf(release) < FORMAT);

/** The releases that are installed and started. With `COMPAT_SHORT=1`, that is only the newest. */
export const startedReleases = process.env['COMPAT_SHORT'] === '1' ? releases.slice(-1) : releases;

/** The release from which a rollout starts. It is the newest, unless `COMPAT_FENCE=1` asks for one with an earlier format. */
export const rolloutRelease = process.env['COMPAT_FENCE'] === '1' ? newestFencedRelease : findNewest(() => true);

function findNewest(fits: (release: Release) => boolean): Release {
  const found = releases.findLast(fits);
  if (!found) throw new Error('compat/releases.json lists no release that fits.');
  return found;
}
