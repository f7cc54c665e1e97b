import { flowOf } from '@tradewind/core/sagas/domain/flow.ts';
import { baseOf, withoutItem } from '@tradewind/core/sagas/domain/instance.ts';
import { outcomeOf, stepsAt, underway, type SagaState } from '@tradewind/core/sagas/domain/state.ts';
import { compensationOf } from '@tradewind/core/sagas/domain/transition.ts';
import type { LoadedSaga, SagaKind } from './kind.ts';
import { wasSent, type Trace } from './trace.ts';

/**
 * Reports the commands that a saga has sent, but that it leaves out now that it has made its lost decisions again. A
 * condition may depend on the time, or on an event that had come too late.
 * @param states the states that the recovery has led the saga through.
 */
export function reportStraySteps(kind: SagaKind, saga: LoadedSaga, states: SagaState[], traces: Trace[]): void {
  const all = [saga.state, ...states];
  const first = underway(saga.state);
  const { plan, done = [] } = first ?? { plan: kind.definition.plan };
  if (!plan.flow || saga.state.status === 'ended' || outcomeOf(saga.state) === 'cancelled') return;
  const known = new Set([...done.map(({ step }) => step), ...all.flatMap(stepsAt)]);
  const sent = traces.filter(wasSent);
  const isSettled = (step: string) =>
    sent.some((each) => each.step === compensationOf(plan, step) || (each.step === step && hadNoEffect(each)));
  const isAhead = aheadIn(all.at(-1) ?? saga.state);
  const stray = [...new Set(sent.map(({ step }) => step))].filter(
    (step) => !known.has(step) && kind.commandStep(step)?.undoes === undefined && !isAhead(step) && !isSettled(step),
  );
  if (stray.length > 0)
    kind.lost(
      saga.id,
      'not-undone',
      `The saga's decisions were lost, and it has now gone another way. These steps stay: ${stray.join(', ')}.`,
    );
}

function hadNoEffect({ input }: Trace): boolean {
  return input?.type === 'rejected' && !input.unclear;
}

/** Returns a function that says whether a saga may still reach an instance. */
function aheadIn(state: SagaState): (instance: string) => boolean {
  const saga = underway(state);
  if (!saga || saga.status === 'compensating') return () => false;
  const staged = new Set(saga.stages.flat());
  const bases = new Set([...staged].map(baseOf));
  return (instance) =>
    staged.has(instance) || staged.has(withoutItem(instance)) || bases.has(flowOf(saga.plan, instance).within ?? '');
}
