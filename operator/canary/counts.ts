import { sumMetric } from '../signals/pod-metrics.ts';

/** The counters that an analysis reads, each as a metric and a pattern for its labels. */
const COUNTERS = {
  requests: ['http_requests_total'],
  failedRequests: ['http_requests_total', /\bstatus="5/],
  commands: ['tasks_handled_total'],
  failedCommands: ['tasks_handled_total', /\boutcome="(failed|dead)"/],
  deadLetters: ['tasks_handled_total', /\boutcome="dead"/],
  events: ['log_records_handled_total'],
  failedEvents: ['log_records_handled_total', /\boutcome="failed"/],
  // This is a gauge. Its growth says only whether a new pod has had a partition.
  partitions: ['log_partitions_assigned'],
  // A record that waits behind a parked one has not failed.
  parked: ['parked_total', /\bcode="(?!waits-behind")/],
} satisfies Record<string, [string, RegExp?]>;

type Counter = keyof typeof COUNTERS;

/** What pods have handled. */
export interface Counts extends Record<Counter, number> {
  /** The requests that were answered within each bound of the histogram, by that bound in seconds. */
  within: ReadonlyMap<number, number>;
}

const BUCKET = /^http_request_duration_seconds_bucket\{.*?\ble="([^"]+)".*\} +(\S+)/gm;

/** Reads the counts of one pod from its metrics. A metric that the pod lacks counts as 0. */
export function parseCounts(text: string): Counts {
  const within = new Map<number, number>();
  for (const [, le = '', value] of text.matchAll(BUCKET)) {
    const bound = Number(le.replace('Inf', 'Infinity'));
    within.set(bound, (within.get(bound) ?? 0) + Number(value));
  }
  const read = ([metric, labels]: [string, RegExp?]) => sumMetric(text, metric, labels) ?? 0;
  return { ...eachCounter((name) => read(COUNTERS[name])), within };
}

export const NO_COUNTS = parseCounts('');

/** Adds to `total` what has grown from `before` to `after`. A counter that has shrunk, as at a restart, adds nothing. */
export function addGrowth(total: Counts, before: Counts, after: Counts): Counts {
  const add = (of: (counts: Counts) => number | undefined) =>
    (of(total) ?? 0) + Math.max(0, (of(after) ?? 0) - (of(before) ?? 0));
  const bounds = [...new Set([...total.within.keys(), ...after.within.keys()])];
  return {
    ...eachCounter((name) => add((counts) => counts[name])),
    within: new Map(bounds.map((bound) => [bound, add(({ within }) => within.get(bound))])),
  };
}

function eachCounter(valueOf: (name: Counter) => number): Record<Counter, number> {
  const names = Object.keys(COUNTERS) as Counter[];
  return Object.fromEntries(names.map((name) => [name, valueOf(name)])) as Record<Counter, number>;
}
