import { isAggregate, type Aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { isSaga, type Saga } from '@tradewind/core/sagas/saga.ts';
import { isView, type View } from '@tradewind/core/views/declared-view.ts';
import type { Contract, EventIn, Named } from '@tradewind/messages/contract.ts';
import { AggregateScenario } from './aggregate-scenario.ts';
import { SagaScenario } from './saga-scenario.ts';
import { ViewScenario } from './view-scenario.ts';

type CommandIn<C extends Contract, Name> = ReturnType<C['commands'][Name & keyof C['commands']]>;

/** Begins a scenario of an aggregate that has had these events. */
export function given<C extends Contract, State, Decides>(
  aggregate: Aggregate<string, C, State, Decides>,
  ...events: NoInfer<EventIn<C>>[]
): AggregateScenario<CommandIn<C, Decides>, EventIn<C>, State>;
/** Begins a scenario of a saga: one that has not started, or one that has started with `input` and has got these events. */
export function given<Input>(
  saga: Saga<Input>,
  ...history: [] | [input: NoInfer<Input>, ...events: Named[]]
): SagaScenario<Input>;
/** Begins a scenario of a view that has folded these events. */
export function given<Row, By extends string>(view: View<Row, By>, ...events: Named[]): ViewScenario<Row>;
export function given(part: { kind: string }, ...history: unknown[]): AggregateScenario | SagaScenario | ViewScenario {
  if (part && isAggregate(part)) return AggregateScenario.after(part, history as Named[]);
  if (part && isView(part))
    return (history as Named[]).reduce((each, event) => each.when(event), ViewScenario.of(part));
  if (!part || !isSaga(part))
    throw new TypeError(
      'given takes an aggregate, a saga, a view or another declared part first: export that from the file of its service',
    );
  const [input, ...events] = history as [unknown, ...Named[]];
  const absent = SagaScenario.of(part);
  return history.length === 0 ? absent : events.reduce((each, event) => each.when(event), absent.whenStarted(input));
}
