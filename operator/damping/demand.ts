/** How long a signal has lately asked for more replicas than there are. Times are milliseconds on a monotonic clock. */
export interface Demand {
  ms: number;
  /** The time of the last reading, and whether that reading asked for more. */
  at: number;
  isUnmet: boolean;
}

/** Demand fades at this share of the speed at which it builds up. So demand that is unmet over a fifth of the time adds up. */
const FADES = 0.25;

/** Adds the time since the last reading. A dip does not erase the sum, since lag falls at every commit. */
export function addDemand(demand: Demand, at: number, isUnmet: boolean): Demand {
  return { ms: Math.max(0, demand.ms + (at - demand.at) * (demand.isUnmet ? 1 : -FADES)), at, isUnmet };
}
