/** How many records or messages a signal's consumers had handled in all, at one time. */
export interface Count {
  at: number;
  handled: number;
}

/** Shortest time over which throughput is measured. Consumers may report their progress only every 5 s. */
const SPAN_MS = 15_000;

/** Adds a count, and keeps only as many as `recentRate` needs: one a second, back to the first that is old enough. */
export function addCount(counts: readonly Count[], latest: Count): readonly Count[] {
  const last = counts.at(-1);
  // A total that falls was reset, and cannot be compared with earlier ones.
  if (!last || latest.handled < last.handled) return [latest];
  if (latest.at - last.at < 1_000) return counts;
  const oldEnough = counts.findLastIndex(({ at }) => latest.at - at >= SPAN_MS);
  return [...counts.slice(Math.max(oldEnough, 0)), latest];
}

/** Returns the recent throughput per second, or undefined while the counts cover too short a time. */
export function recentRate(counts: readonly Count[]): number | undefined {
  const [first, last] = [counts[0], counts.at(-1)];
  return first && last && last.at - first.at >= SPAN_MS ? rateBetween(first, last) : undefined;
}

export function rateBetween(from: Count, to: Count): number {
  return ((to.handled - from.handled) * 1_000) / (to.at - from.at);
}
