import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';

/** A process that has given no heartbeat for this long counts as dead, and so do its calls. */
export const HEARTBEAT_LASTS_MS = 15_000;

/** The calls of one worker that should have returned by now. */
export interface OverdueWorker {
  /** The worker's queue, such as `billing.charge`. */
  worker: string;
  calls: number;
  /** When the oldest of these calls began, in epoch milliseconds. */
  since: number;
  /** The id of the oldest call's saga. */
  oldest: string;
}

/** The last heartbeat of each process that has slow calls, by the process's id. */
export type SlowCalls = Record<string, { at: number; overdue: OverdueWorker[] }>;

/** Whether a process was alive a moment ago. A time far ahead comes from a wrong clock, and must not hold for ever. */
export function isRecent(at: number | undefined, now: number): boolean {
  return at !== undefined && Math.abs(now - at) < HEARTBEAT_LASTS_MS;
}

export const slowCallsLevel = new TypedLevels<SlowCalls>('slowCalls', {});

/** Lists the workers that have overdue calls in any living process of a service. */
export function overdueIn(heartbeats: SlowCalls, now: number): OverdueWorker[] {
  return joinByWorker(Object.values(heartbeats).flatMap(({ at, overdue }) => (isRecent(at, now) ? overdue : [])));
}

export function joinByWorker(all: OverdueWorker[]): OverdueWorker[] {
  return [...Map.groupBy(all, ({ worker }) => worker).values()].map((same) =>
    same.reduce((sum, each) => ({ ...(each.since < sum.since ? each : sum), calls: sum.calls + each.calls })),
  );
}
