import { FORMAT } from '@tradewind/chassis/postgres/standard.ts';
import { releases, type Release } from '../releases.ts';

/** Returns the format of a release's databases. It is 0 for the releases that had no fence. */
export function formatOf({ format = 0 }: Release): number {
  return format;
}

/** The newest release that today's fence keeps from writing. */
export const newestFencedRelease = findNewestFenced();

/** The releases that are installed and started. */
export const startedReleases = chooseReleases(process.env);

function chooseReleases({ COMPAT_FENCE, COMPAT_SHORT }: NodeJS.ProcessEnv): readonly Release[] {
  if (COMPAT_FENCE === '1') return [newestFencedRelease];
  return COMPAT_SHORT === '1' ? releases.slice(-1) : releases;
}

function findNewestFenced(): Release {
  const found = releases.findLast((release) => formatOf(release) < FORMAT);
  if (!found) throw new Error(`compat/releases.json lists no release with a format before ${FORMAT}.`);
  return found;
}
