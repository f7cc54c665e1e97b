import type { GroupMemory } from '../resource/signals.ts';

/** One reading of a scaling signal. Its `memory` is saved in the status for the next leader. */
export type Reading = (WorkReading | ({ signal: string } & Unreadable)) & { memory?: GroupMemory };

export interface Unreadable {
  state: 'unreadable';
  problem: string;
  /**
   * The replicas needed for the signal to become readable, as when a queue exists only once a consumer has declared it.
   */
  replicas?: number;
}

export interface WorkReading {
  signal: string;
  state: 'read';
  value: number;
  /** The replicas that this signal asks for, before `minReplicas` and `maxReplicas` apply. */
  replicas: number;
  /** The replicas that the value alone needs, if `replicas` also allows for pods that are not ready. */
  needed?: number;
  /** How much one replica handles, as text for `explain`. */
  handles: string;
  /** The measured peak throughput of one replica. */
  handledPerSecond?: number | undefined;
  /** How many records or messages all replicas have handled so far, if the signal knows that. */
  handled?: number | undefined;
}

/** The number of replicas that the signals asked for at one time. */
export interface DesiredSize {
  at: number;
  replicas: number;
}

export interface Bounds {
  minReplicas: number;
  maxReplicas: number;
  /** Pins the Deployment at this size, whatever the signals say. */
  replicas?: number | undefined;
  scaleDownAfterSeconds: number;
}

export interface Observed {
  bounds: Bounds;
  /** The Deployment's current `spec.replicas`. */
  current: number;
  /** The reading of each signal. There is at least one. */
  readings: readonly Reading[];
  /** Earlier desired sizes, oldest first: the `history` of the last plan. */
  history: readonly DesiredSize[];
}

export type Reason =
  | 'Pinned'
  | 'Scaled'
  | 'Enough'
  | 'WaitsToScaleDown'
  | 'AtMaximum'
  | 'SignalUnreadable'
  | 'HeldBack'
  | 'WaitsLonger'
  | 'ServerAway';

export interface Plan {
  replicas: number;
  reason: Reason;
  history: DesiredSize[];
  /** When the Deployment will next scale down, unless the signals ask for more before then. */
  shrinksAt?: number;
}

/** The history of desired sizes is discarded after a longer gap between two reconciles. */
const LONGEST_GAP_MS = 10_000;

/**
 * Decides the desired size of a Deployment. The signal that asks for the most replicas wins. Scaling up is immediate.
 * Scaling down goes to the largest size desired within `scaleDownAfterSeconds`, so that a short lull changes nothing,
 * and does not happen while a signal is unreadable.
 * @param now milliseconds by a monotonic clock
 */
export function plan({ bounds, current, readings, history }: Observed, now: number): Plan {
  const clamp = (replicas: number) => Math.min(Math.max(replicas, bounds.minReplicas), bounds.maxReplicas);
  if (bounds.replicas !== undefined) return { replicas: bounds.replicas, reason: 'Pinned', history: [] };
  const unreadable = readings.some(({ state }) => state === 'unreadable');
  const wanted = Math.max(
    ...readings.map((each) => (each.state === 'read' ? each.replicas : Math.max(current, each.replicas ?? 0))),
  );
  const since = now - bounds.scaleDownAfterSeconds * 1_000;
  // After a gap between reconciles the recent demand is unknown, so the current size counts as desired now.
  const lastPlannedAt = history.at(-1)?.at ?? -Infinity;
  const past = now - lastPlannedAt <= LONGEST_GAP_MS ? history : [{ at: now, replicas: current }];
  const latest = { at: now, replicas: clamp(wanted) };
  const kept = remember(
    past.filter(({ at }) => at > since),
    latest,
  );
  const lately = Math.max(...kept.map(({ replicas }) => replicas));
  const replicas = clamp(wanted >= current ? wanted : Math.min(current, lately));
  const reason = explain({ replicas, current, wanted, unreadable, bounds });
  // The history is in descending order of size, so its first entry is the largest.
  const greatest = kept[0] ?? latest;
  return {
    replicas,
    reason,
    history: kept,
    ...(reason === 'WaitsToScaleDown' && { shrinksAt: greatest.at + bounds.scaleDownAfterSeconds * 1_000 }),
  };
}

/**
 * Whether a plan stays the same for as long as its readings do. That is so at the pinned size, and at `minReplicas` if
 * no signal asks for more. Above it, the mere passing of time can scale the Deployment down.
 */
export function isFinal({ bounds, current, readings }: Omit<Observed, 'history'>): boolean {
  const isRead = readings.every(({ state }) => state === 'read');
  if (bounds.replicas !== undefined) return isRead && current === bounds.replicas;
  return isRead && current === bounds.minReplicas && readings.every(({ replicas = 0 }) => replicas <= current);
}

/** Appends a desired size. Only the window's maximum matters, so earlier entries that are not larger are dropped. */
function remember(history: readonly DesiredSize[], latest: DesiredSize): DesiredSize[] {
  return [...history.filter(({ replicas }) => replicas > latest.replicas), latest];
}

interface Decision {
  replicas: number;
  current: number;
  wanted: number;
  unreadable: boolean;
  bounds: Bounds;
}

function explain({ replicas, current, wanted, unreadable, bounds }: Decision): Reason {
  if (unreadable) return 'SignalUnreadable';
  if (wanted > bounds.maxReplicas) return 'AtMaximum';
  if (replicas !== current) return 'Scaled';
  return wanted < current && current > bounds.minReplicas ? 'WaitsToScaleDown' : 'Enough';
}
