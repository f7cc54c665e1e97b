import type { Backlogs } from '@tradewind/event-store/backlog.ts';
import type { StateChange, WorkerState } from '../../commands/runtime/backlog/state.ts';
import type { WaitsFor } from '../../commands/runtime/backlog/turn.ts';

export type Pause = Omit<NonNullable<WorkerState['paused']>, 'since'>;

/** Pauses a worker, or resumes it. A pause that it has stays as it is. @returns whether that has changed anything */
export async function setPause(store: Backlogs, worker: string, pause: Pause | undefined): Promise<boolean> {
  const { state, now } = await store.stepBacklog(worker, {});
  const isChange = Boolean((state as WorkerState).paused) !== Boolean(pause);
  if (isChange) await store.stepBacklog(worker, { state: { paused: pause ? { ...pause, since: now } : null } });
  return isChange;
}

/** Ends the waits that a provider has asked for: those of the worker, of its keys and of its commands. */
export async function liftHolds(store: Backlogs, worker: string): Promise<void> {
  const { now, aheadMs } = await store.stepBacklog(worker, {});
  // The waits in receipts are compared with this time, and they go by the clocks of the processes.
  const state: StateChange = { held: null, keyHeldUntil: null, liftedAt: now - aheadMs };
  await store.stepBacklog(worker, { lift: 'provider' satisfies WaitsFor, state });
}
