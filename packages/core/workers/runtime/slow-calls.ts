import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import { living, type Entries } from '../../parts/runtime/process-registry.ts';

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

/** The processes that have slow calls, each with its overdue ones. */
export type SlowCalls = Entries<{ overdue: OverdueWorker[] }>;

export const slowCallsLevel = new TypedLevels<SlowCalls>('slowCalls', {});

/** Lists the workers that have overdue calls in any living process of a service. */
export function overdueIn(heartbeats: SlowCalls, now: number): OverdueWorker[] {
  return joinByWorker(Object.values(living(heartbeats, now)).flatMap(({ overdue }) => overdue));
}

export function joinByWorker(all: OverdueWorker[]): OverdueWorker[] {
  return [...Map.groupBy(all, ({ worker }) => worker).values()].map((same) =>
    same.reduce((sum, each) => ({ ...(each.since < sum.since ? each : sum), calls: sum.calls + each.calls })),
  );
}
