/** Returns the pause before the next poll: a share of the time that has been waited, within bounds. */
export function pollInterval(waitedMs: number, rule: { share: number; minMs: number; maxMs: number }): number {
  return Math.min(Math.max(rule.share * waitedMs, rule.minMs), rule.maxMs);
}
