/**
 * Returns the longest gap without a success, in ms, among the gaps that overlap the span from `from` to `to`. The last
 * gap ends at `to`.
 * @param instants the times of successes, in any order.
 */
export function longestGap(instants: readonly number[], { from, to }: { from: number; to: number }): number {
  const sorted = instants.filter((at) => at < to).sort((a, b) => a - b);
  const ends = [...sorted.slice(1), to];
  const gaps = sorted.map((at, n) => ({ gap: (ends[n] ?? to) - at, end: ends[n] ?? to }));
  return Math.max(0, ...gaps.filter(({ end }) => end > from).map(({ gap }) => gap));
}
