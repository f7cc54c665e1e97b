import type { Backlogs } from '@tradewind/event-store/backlog.ts';
import type { WorkerState } from '../../commands/runtime/backlog/state.ts';

export type Pause = Omit<NonNullable<WorkerState['paused']>, 'since'>;

/** Pauses a worker, or resumes it. A pause that it has stays as it is. @returns whether that has changed anything */
export async function setPause(store: Backlogs, worker: string, pause: Pause | undefined): Promise<boolean> {
  const { state, now } = await store.stepBacklog(worker, {});
  const isChange = Boolean((state as WorkerState).paused) !== Boolean(pause);
  if (isChange) await store.stepBacklog(worker, { state: { paused: pause ? { ...pause, since: now } : null } });
  return isChange;
}
