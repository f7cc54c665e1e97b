/** Probes begin one second apart, and get rarer as the failures go on. While a probe hangs, the next comes after the longest gap. */
const PROBE_GAP = { shortestMs: 1_000, longestMs: 5_000, ofAge: 1 / 60 };
/** Each key of a worker may have a receiver of its own. So its probes come often enough to reach all rows in a minute, up to ten a second. */
const KEYED_PROBES = { roundMs: 60_000, shortestGapMs: 100 };
/** A worker that has made no probe for this long has no command that waits for one. */
const PROBING_LASTS_MS = 120_000;

/** What holds the calls of a worker back in all processes. Its times are epoch milliseconds by the store's clock. */
export interface WorkerState {
  paused?: { by: string; since: number; reason?: string };
  /** Set after many failures in a row. Commands that have failed then get one call at a time. */
  probing?: Probing;
  /** The provider has asked the whole worker to wait. */
  held?: { since: number; until: number };
  /** Until when the provider has asked some key to wait. New commands get rows meanwhile, since only those have keys. */
  keyHeldUntil?: number;
  /** When an operator last ended the waits that the provider had asked for. */
  liftedAt?: number;
  /** The way in which the keys of the rows were found, as in `Policy`. */
  keying?: string;
  /** Set while the processes of a new `keying` give the rows their keys. No call begins meanwhile. */
  rekeyingUntil?: number;
  /** Until this time, rows may have been written with another `keying`. A key alone cannot keep the order of a stream meanwhile. */
  mixedUntil?: number;
  /** The highest fencing token that a claim has drawn. */
  lastToken?: number;
}

export interface Probing {
  since: number;
  probedAt: number;
  /** Whether new commands fail too. Otherwise the commands themselves may be at fault, and not their provider. */
  isOutage: boolean;
}

/** A change of the state, in which `null` removes a field. */
export type StateChange = { [Field in keyof WorkerState]?: WorkerState[Field] | null };

export function withChange(state: WorkerState, change: StateChange): WorkerState {
  return Object.fromEntries(Object.entries({ ...state, ...change }).filter(([, value]) => value !== null));
}

export const STATUSES = ['running', 'probing', 'held', 'paused'] as const;

export function statusOf(state: WorkerState, now: number): (typeof STATUSES)[number] {
  if (state.paused) return 'paused';
  if (state.held && state.held.until > now) return 'held';
  return probingOf(state, now)?.isOutage ? 'probing' : 'running';
}

/** Whether no call may begin at all. */
export function isClosed(state: WorkerState, now: number): boolean {
  return Boolean(state.paused) || (state.held?.until ?? 0) > now;
}

export function isRekeying({ rekeyingUntil = 0 }: WorkerState, now: number): boolean {
  return rekeyingUntil > now;
}

export function probingOf({ probing }: WorkerState, now: number): Probing | undefined {
  return probing && Math.abs(now - probing.probedAt) < PROBING_LASTS_MS ? probing : undefined;
}

/** @param keyedRows the number of rows, if the worker has keys */
export function nextProbeAt({ since, probedAt }: Probing, isProbeRunning: boolean, keyedRows = 0): number {
  const { shortestMs, longestMs, ofAge } = PROBE_GAP;
  if (isProbeRunning) return probedAt + longestMs;
  const usualMs = Math.min(Math.max((probedAt - since) * ofAge, shortestMs), longestMs);
  return probedAt + Math.min(usualMs, Math.max(KEYED_PROBES.roundMs / keyedRows, KEYED_PROBES.shortestGapMs));
}
