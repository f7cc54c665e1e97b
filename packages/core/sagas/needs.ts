import type { Contract, EventType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { topicsOfEvents } from '@tradewind/messages/names.ts';
import { PartAdded } from '../parts/part-added.ts';
import type { Needs } from '../parts/part.ts';
import type { SagaDefinition, StepDefinition } from './definition.ts';
import { engine } from './domain/events.ts';

/**
 * Derives the commands, events and streams that a saga needs.
 * @throws CodedError `declaration-invalid`
 */
export function sagaNeeds(definition: SagaDefinition, { service }: Contract): Needs {
  const { name, contract, plan } = definition;
  if (contract.service !== service) refuseDeclaration(`${service} lists the saga ${name} of ${contract.service}`);
  if (plan.steps.length === 0) refuseDeclaration(`the saga ${name} needs a step before it is confirmed`);
  const commands = [...definition.steps.values()].filter((step) => step.kind === 'command');
  const notesBeginning = definition.triggers.some((each) => each.type === 'start' && each.from !== 'beginning');
  return {
    store: true,
    streams: name,
    input: definition.input,
    groups: [{ name: qualifiedName(definition), parks: true, topics: topicsOfEvents(eventsReadBy(definition)) }],
    publishes: [...Object.values(engine.events), ...(notesBeginning ? [PartAdded] : [])],
    sends: commands.map(({ send }) => send),
    reads: eventsReadBy(definition),
    awaits: commands.flatMap((step) => answersTo(step).map((answer) => ({ command: step.send, answer }))),
  };
}

export function eventsReadBy({ steps, triggers }: SagaDefinition): EventType[] {
  return [...triggers.map(({ event }) => event), ...[...steps.values()].flatMap(eventsReadFor)];
}

/** Returns the events that a step reads from the log. A reply comes by a route instead. */
export function eventsReadFor(step: StepDefinition): EventType[] {
  return step.kind === 'reply' ? [] : answersTo(step);
}

/** Returns the events that end a step. */
export function answersTo(step: StepDefinition): EventType[] {
  if (step.kind === 'command') return [...step.done, ...step.rejected, ...(step.tolerated ?? [])];
  if (step.kind === 'reply') return [...step.events];
  return step.kind === 'event' ? [step.event, ...(step.others ?? [])] : [];
}

/** Returns the names under which later steps find the answers of a step. */
export function answerNamesOf(step: StepDefinition): string[] {
  if (step.kind === 'child') return [step.name];
  const events = step.kind === 'command' ? [...step.done, ...(step.tolerated ?? [])] : answersTo(step);
  return events.map(({ type }) => type);
}

/** Returns `SERVICE.SAGA`, which is the saga's consumer group and the prefix of its command ids. */
export function qualifiedName({ contract, name }: SagaDefinition): string {
  return `${contract.service}.${name}`;
}
