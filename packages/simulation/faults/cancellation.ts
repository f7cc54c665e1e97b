import { findSaga } from '../checks/find-saga.ts';
import { listTimers } from '../checks/timers.ts';
import type { Operators } from '../client/operators.ts';
import type { Simulation } from '../runtime/simulation.ts';

const POLL_INTERVAL_US = 5_000;
const MAX_POLLS = 400;

/**
 * Has an operator cancel a saga once one waits for an answer. At the planned time, there is often none. The purpose is to play
 * compensations, so a saga without any is left alone.
 */
export function cancelNextSaga(simulation: Simulation, operators: Operators, polls = MAX_POLLS): void {
  const { system, scheduler, activeFaults } = simulation;
  const command = listTimers(simulation)
    .flatMap((timer) => (timer.for === 'answer' && timer.command) || [])
    .filter(({ saga }) => hasCompensations(simulation, saga))
    .findLast(({ saga }) => system.findRoute('POST', `/sagas/${saga}/cancellations`).type === 'found');
  if (command) {
    activeFaults.countInjected('cancellation');
    operators.cancel(command.saga, command.sagaId);
  } else if (polls > 0 && !activeFaults.hasEnded)
    scheduler.after(POLL_INTERVAL_US, () => cancelNextSaga(simulation, operators, polls - 1));
}

function hasCompensations({ system }: Simulation, saga: string): boolean {
  const steps = system.services.flatMap(({ parts }) => [...(findSaga(parts, saga)?.definition.steps.values() ?? [])]);
  return steps.some((step) => step.undoes !== undefined);
}
