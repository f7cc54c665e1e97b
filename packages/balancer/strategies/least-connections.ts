import type { Random } from '@tradewind/chassis/random.ts';
import type { Candidate, Strategy } from './strategy.ts';

/**
 * With this many candidates or more, the less loaded of two random ones is chosen. That is as good as the least loaded
 * of all, and keeps callers from all choosing the same replica.
 */
const MANY = 8;

/** The strategy that chooses the candidate with the fewest requests in flight for its weight. */
export function leastConnections(random: Random): Strategy {
  return (candidates) => {
    const start = Math.floor(random.next() * candidates.length);
    if (candidates.length < MANY) return leastLoaded([...candidates.slice(start), ...candidates.slice(0, start)]);
    const other = (start + 1 + Math.floor(random.next() * (candidates.length - 1))) % candidates.length;
    return leastLoaded([candidates[start] as Candidate, candidates[other] as Candidate]);
  };
}

/** Returns the least loaded candidate; the first, if several are equal. */
function leastLoaded(candidates: Candidate[]): Candidate {
  const load = ({ inFlight, weight }: Candidate) => (inFlight + 1) / weight;
  return candidates.reduce((best, candidate) => (load(candidate) < load(best) ? candidate : best));
}
