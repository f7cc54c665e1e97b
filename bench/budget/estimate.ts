import { addTo, entriesOf, type Column, type Counts, type Sample } from './counts.ts';

/** The runtime may write these later, and for several calls together. So all slots count. */
const DEFERRED = new Set<Column>(['rows', 'wal', 'published', 'messages']);

const mean = (values: number[]) => values.reduce((sum, each) => sum + each, 0) / values.length;

/** Returns the mean. Of ten values or more, the highest counts as the next lower one, since leases are renewed in bursts. */
function winsorized(values: number[]): number {
  const limit = values.toSorted((a, b) => a - b).at(values.length < 10 ? -1 : -2) ?? 0;
  return mean(values.map((value) => Math.min(value, limit)));
}

/**
 * Returns the mean of the values from the 20th to the 50th percentile. The higher ones include background jobs, and the
 * lowest may lack work that has slipped into the next slot.
 */
function undisturbed(values: number[]): number {
  const from = Math.floor(values.length / 5);
  const to = Math.max(from + 1, Math.floor(values.length / 2));
  return mean(values.toSorted((a, b) => a - b).slice(from, to));
}

/**
 * Estimates the work of one call from the samples of many, for each origin. Some job runs in nearly every slot, but each
 * job in few of them. So an origin by itself is mostly undisturbed, while the sum of all hardly ever is.
 */
export function estimate(samples: Sample[]): Sample {
  const sums: Sample = new Map();
  for (const sample of samples) for (const [origin, counts] of sample) addTo(sums, origin, counts);
  const estimated: Sample = new Map();
  for (const [origin, counts] of sums) {
    for (const [column] of entriesOf(counts)) {
      const values = samples.map((sample) => sample.get(origin)?.[column] ?? 0);
      addTo(estimated, origin, { [column]: DEFERRED.has(column) ? winsorized(values) : undisturbed(values) });
    }
  }
  return estimated;
}

/** Sums a call's work over its origins, and divides it by the number of things in the call. */
export function totalOf(sample: Sample, things: number): Counts {
  const total: Counts = {};
  for (const counts of sample.values())
    for (const [column, count] of entriesOf(counts)) total[column] = (total[column] ?? 0) + count / things;
  return total;
}
