import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';

/** All processes together make one probe in this time. */
export const PROBE_EVERY_MS = 1_000;
/** A worker that has made no probe for this long has no command that waits for one. */
const PROBING_LASTS_MS = 120_000;

/** What holds the calls of a worker back in all processes. Its times are in epoch milliseconds. */
export interface WorkerState {
  paused?: { by: string; since: number; reason?: string } | undefined;
  probing?: Probing | undefined;
}

export interface Probing {
  since: number;
  probedAt: number;
  /**
   * The id of a command that has failed lately, as a scoped text. The error stays with that command, since it may quote a
   * tenant's data.
   */
  key: string;
}

/** The states of a service's workers, by their queues. */
export const stateLevels = new TypedLevels<WorkerState>('workerState', {});

export const STATUSES = ['running', 'probing', 'paused'] as const;

export function statusOf(state: WorkerState, now: number): (typeof STATUSES)[number] {
  if (state.paused) return 'paused';
  return probingOf(state, now) ? 'probing' : 'running';
}

export function probingOf({ probing }: WorkerState, now: number): Probing | undefined {
  return probing && Math.abs(now - probing.probedAt) < PROBING_LASTS_MS ? probing : undefined;
}
