import type { Backlogs } from '@tradewind/event-store/backlog.ts';
import type { WorkerState } from '../../commands/runtime/backlog/state.ts';
import { SCHEDULE_PREFIX } from '../../parts/schedule-names.ts';
import { setPause, type Pause } from '../../workers/runtime/pause.ts';

// The pause of a schedule is stored as that of a worker is, under a name that no queue can have.

/** Reads who has paused a schedule, and since when in epoch milliseconds; undefined if it is not paused. */
export async function readSchedulePause(store: Backlogs, schedule: string): Promise<WorkerState['paused']> {
  const [summary] = await store.summarizeBacklogs([SCHEDULE_PREFIX + schedule]);
  const { paused } = (summary?.state ?? {}) as WorkerState;
  return paused && { ...paused, since: paused.since - (summary?.aheadMs ?? 0) };
}

/** Pauses a schedule, or resumes it. @returns whether that has changed anything */
export function setSchedulePause(store: Backlogs, schedule: string, pause: Pause | undefined): Promise<boolean> {
  return setPause(store, SCHEDULE_PREFIX + schedule, pause);
}
