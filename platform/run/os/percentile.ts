/**
 * Returns the nearest-rank percentile of unsorted values; NaN if there are none.
 * @param share such as 0.99
 */
export function percentile(values: readonly number[], share: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)] ?? NaN;
}
