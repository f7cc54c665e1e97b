import type { Strategy } from './strategy.ts';

/** The credits of departed replicas are dropped once there are this many more entries than candidates. */
const GONE = 100;

/**
 * Smooth weighted round robin, as nginx does it: each candidate earns its weight, the richest is chosen and pays the
 * sum of all weights. A heavy replica's turns are spread out, and one that comes back does not get a burst. A retry
 * goes to the next candidate without changing the rotation.
 */
export function roundRobin(): Strategy {
  const credits = new Map<string, number>();
  return (candidates, _, again = false) => {
    if (credits.size > 2 * candidates.length + GONE) credits.clear();
    let richest = candidates[0];
    let most = -Infinity;
    let total = 0;
    for (const candidate of candidates) {
      const credit = (credits.get(candidate.id) ?? 0) + candidate.weight;
      if (!again) credits.set(candidate.id, credit);
      total += candidate.weight;
      if (credit <= most) continue;
      richest = candidate;
      most = credit;
    }
    if (!again) credits.set(richest.id, most - total);
    return richest;
  };
}
