/** The median and range of several runs of one measurement. */
export interface Spread {
  median: number;
  min: number;
  max: number;
}

/** Whether a higher or a lower value of a figure is better. */
export type Better = 'higher' | 'lower';

/**
 * Returns the median and range.
 * @param values at least one.
 */
export function summarize(values: number[]): Spread {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = sorted.length / 2;
  const median = ((sorted[Math.ceil(middle) - 1] ?? NaN) + (sorted[Math.floor(middle)] ?? NaN)) / 2;
  return { median, min: sorted[0] ?? NaN, max: sorted.at(-1) ?? NaN };
}

/**
 * Returns the factor by which ours is better than the peer: above 1 is in our favour. `median` is the ratio of the
 * medians. Sides with equally many runs took turns, so `min` and `max` are those of the ratios within a turn, which
 * cancels machine noise that hit both. Otherwise, and if `unpaired`, they compare the worst run of one side with the
 * best of the other.
 */
export function ratio(ours: number[], peer: number[], better: Better, unpaired = false): Spread {
  const [above, below] = better === 'higher' ? [ours, peer] : [peer, ours];
  const [top, bottom] = [summarize(above), summarize(below)];
  const { min, max } =
    above.length === below.length && !unpaired
      ? summarize(above.map((value, turn) => (value === below[turn] ? 1 : value / (below[turn] ?? NaN))))
      : { min: top.min / bottom.max, max: top.max / bottom.min };
  return { median: top.median / bottom.median, min, max };
}

/**
 * Returns the median with its 95 % confidence interval, by ranks: it assumes nothing about how the values are spread.
 */
export function interval(values: number[]): Spread {
  const sorted = [...values].sort((a, b) => a - b);
  const below = outside(sorted.length);
  return { median: summarize(values).median, min: sorted[below] ?? NaN, max: sorted.at(-1 - below) ?? NaN };
}

/**
 * Returns how many sorted values to drop at each end for a 95 % confidence interval: the true median lies beyond each
 * remaining end with a probability of at most 2.5 %.
 */
function outside(count: number): number {
  let chance = 0.5 ** count;
  let sum = chance;
  let left = 0;
  while (sum <= 0.025) {
    left += 1;
    chance *= (count - left + 1) / left;
    sum += chance;
  }
  return Math.max(0, left - 1);
}

/** Lists one figure of each turn. */
export function valuesOf<Field extends string>(turns: Record<NoInfer<Field>, number>[], field: Field): number[] {
  return turns.map((turn) => turn[field]);
}

/** Returns the median of one figure over the turns. */
export function median<Field extends string>(turns: Record<NoInfer<Field>, number>[], field: Field): number {
  return summarize(valuesOf(turns, field)).median;
}
