import type { GroupLag } from '@tradewind/log/port.ts';
import type { Pace } from './pace.ts';

/** Target utilisation of a replica, as a share of its peak throughput. At 100 %, any hiccup would leave a backlog. */
const PLANNED_USE = 0.85;

export interface Backlog {
  /** The number of records or messages that have arrived and are not handled yet. */
  records: number;
  /** The number of partitions. Each is read by at most one replica. */
  partitions: number;
}

export function backlogOf(lag: readonly GroupLag[]): Backlog {
  return {
    records: lag.reduce((sum, { committed, next }) => sum + Math.max(0, next - committed), 0),
    partitions: lag.length,
  };
}

/** Returns the replicas that a backlog needs at `perReplica` records each, capped at the number of partitions. */
export function replicasForRecords({ records, partitions }: Backlog, perReplica: number): number {
  return Math.min(Math.ceil(records / perReplica), partitions);
}

/**
 * Returns the replicas needed to keep the delay of records under `targetMs`: enough for the arrival rate plus the
 * excess backlog. While a replica's peak throughput is unknown, the result is never above the current number of
 * replicas (or 1), and below it only if the throughput seen so far shows that fewer are enough.
 */
export function replicasForDelay(
  { records, partitions }: Backlog,
  { arriving, perReplica, atLeast }: Pace,
  { targetMs, current }: { targetMs: number; current: number },
): number {
  const seconds = targetMs / 1_000;
  // A moving average of arrivals never reaches zero, so a negligible rate counts as none.
  if (records === 0 && arriving * seconds < 1) return 0;
  const late = Math.max(0, records - arriving * seconds);
  const needed = (rate: number) => Math.ceil((arriving + late / seconds) / (rate * PLANNED_USE));
  if (perReplica !== undefined) return Math.min(needed(perReplica), partitions);
  const present = Math.max(current, 1);
  return Math.min(atLeast > 0 ? needed(atLeast) : present, present, partitions);
}

/** Returns the records per second that one replica is planned to handle, once its throughput is known. */
export function usefulRate({ perReplica }: Pace): number | undefined {
  return perReplica === undefined ? undefined : perReplica * PLANNED_USE;
}
