import type { Named } from '@tradewind/messages/contract.ts';
import { checkEvents, eventTypeOf, type Decided } from '../../parts/own-events.ts';
import { checkNoCopy } from '../../privacy/unmarked-copies.ts';
import type { SagaDefinition } from '../definition.ts';
import type { EngineEvent } from '../domain/events.ts';
import { evolve, underway, type SagaState, type Underway } from '../domain/state.ts';
import type { Transition } from '../domain/transition.ts';
import { findStep } from '../find-step.ts';
import { SagaArguments } from './arguments.ts';

/** Returns the events of the contract that a saga publishes when it starts, asks, gets a reply, and has its outcome. */
export function announcedBy(
  definition: SagaDefinition,
  before: SagaState,
  { events, after, conclusion }: Transition,
  input: () => unknown,
): Named[] {
  const { contract, input: source, started, confirmed, cancelled } = definition;
  const starts = before.status === 'absent' && after.status !== 'absent';
  const ofStart = starts ? checkEvents(contract, started?.(input()), [source]) : [];
  const soFar = [...ofStart, ...announcedForReplies(definition, before, events)];
  if (!conclusion) return soFar;
  const ofOutcome = conclusion.outcome === 'confirmed' ? confirmed?.(input()) : cancelled?.(input(), conclusion);
  return [...soFar, ...checkEvents(contract, ofOutcome, [source])];
}

function announcedForReplies(definition: SagaDefinition, before: SagaState, events: EngineEvent[]): Named[] {
  const isOfReply = ({ data }: EngineEvent) =>
    'step' in data && findStep(definition.steps, data.step)?.kind === 'reply';
  if (!events.some(isOfReply)) return [];
  let state = before;
  return events.flatMap((event) => {
    state = evolve(state, event);
    const saga = underway(state);
    return saga && isOfReply(event) ? announcedFor(definition, saga, event) : [];
  });
}

/** Returns the reply that an event of the engine has stored, or what `asked` makes of a wait that begins. */
function announcedFor(definition: SagaDefinition, saga: Underway, { type, data }: EngineEvent): Named[] {
  const known = new SagaArguments(definition);
  if (type === 'SagaStepDone') return data.answer ? [known.eventOf(data.answer)] : [];
  if (type !== 'SagaStepDecided' || !data.holds || data.items) return [];
  const step = findStep(definition.steps, data.step);
  if (step?.kind !== 'reply' || !step.asked) return [];
  const { input, answers, occasion, sources } = known.forData(saga, data.step);
  const { asked } = step;
  const { contract } = definition;
  const make = (given: unknown) =>
    asked(given, answers, { ...occasion, from: data.from, dueAt: data.dueAt }) as Decided<Named>;
  const typed = (decided: Decided<Named>) =>
    [decided ?? []].flat().map((event) => ({ message: eventTypeOf(contract, event), data: event.data }));
  const events = checkEvents(contract, make(input), sources);
  checkNoCopy({ message: definition.input, data: input }, typed(events), (other) => typed(make(other)));
  return events;
}
