import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { toWritten, type WireMessage } from '@tradewind/messages/codec.ts';
import { nameOf, type EventType } from '@tradewind/messages/contract.ts';
import { describeIssues } from '@tradewind/messages/describe-issues.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import { asStored } from '../../parts/own-events.ts';
import type { StepDefinition } from '../definition.ts';
import { hasTrait } from '../domain/flow.ts';
import type { Underway } from '../domain/state.ts';
import type { PossibleAnswer } from '../inspection/schemas.ts';
import { answersTo } from '../needs.ts';

/** The answer that an operator gives to a step. `event` may be left out if only one event means that the step is done. */
export interface GivenAnswer {
  event?: string | undefined;
  data: unknown;
}

/** Lists the events that an operator may give as a step's answer. A rejection counts only while the saga can be cancelled. */
function choicesOf(step: StepDefinition, { status, plan }: Underway) {
  const meaningOf = (event: EventType): PossibleAnswer['means'] => {
    if (step.kind !== 'command' || step.done.includes(event)) return 'done';
    return !step.rejected.includes(event) && hasTrait(plan, step.name, 'tolerated') ? 'tolerated' : 'rejected';
  };
  const all = answersTo(step).map((event) => ({ event, means: meaningOf(event) }));
  return all.filter(({ means }) => means !== 'rejected' || status === 'running');
}

export function possibleAnswersOf(step: StepDefinition, saga: Underway): PossibleAnswer[] {
  return choicesOf(step, saga).map(({ event, means }) => ({ event: event.type, means, fields: fieldsOf(event) ?? [] }));
}

/**
 * Checks an operator's answer against the step's declaration and the event's contract.
 * @throws Problem `saga-answer-invalid`
 */
export function readAnswer(
  id: string,
  saga: Underway,
  step: StepDefinition,
  given: GivenAnswer,
): { outcome: PossibleAnswer['means']; answer: WireMessage } {
  const choices = choicesOf(step, saga);
  if (choices.length === 0) refuse(`The step ${step.name} waits for a time, and takes no answer. Skip it.`);
  const [chosen, other] = choices.filter(({ event, means }) =>
    given.event === undefined ? means === 'done' : [event.type, nameOf(event)].includes(given.event),
  );
  if (!chosen || other) {
    const names = choices.map(({ event, means }) => `${event.type} (${means})`);
    refuse(`Name the event that answers the step ${step.name}. It takes ${names.join(', ')}.`);
  }
  const data = parse(chosen.event, given.data);
  const key = idFieldOf(step);
  if (key !== undefined && String(asRecord(data)[key]) !== unscopedId(id))
    refuse(`The field ${key} of ${chosen.event.type} must be ${unscopedId(id)}, the id of the saga.`);
  return { outcome: chosen.means, answer: write(chosen.event, data) };
}

function idFieldOf(step: StepDefinition): string | undefined {
  if (step.kind === 'reply') return step.idField;
  return 'key' in step ? step.key : undefined;
}

function parse(event: EventType, data: unknown): unknown {
  const parsed = event.definition.schema.safeParse(data);
  const kept = asRecord(parsed.data);
  // A schema drops a field that it does not know, so a misspelt optional field would be lost in silence.
  const isLost = (field: string) => fieldsOf(event)?.includes(field) === false && !Object.hasOwn(kept, field);
  const faults = [
    ...(parsed.error ? describeIssues(parsed.error) : []),
    ...Object.keys(asRecord(data)).flatMap((field) => (isLost(field) ? `${field}: there is no such field` : [])),
  ];
  if (faults.length > 0) refuse(`The data does not fit ${nameOf(event)}. ${faults.slice(0, 10).join('; ')}.`);
  return asStored(event.type, parsed.data);
}

/** The answer is stored in the version that its service writes, so that the release before can still read the saga. */
function write(event: EventType, data: unknown): WireMessage {
  try {
    return toWritten(event.definition, data);
  } catch (error) {
    return refuse(`${nameOf(event)} cannot be stored: ${errorMessage(error)}.`);
  }
}

function fieldsOf({ definition: { schema } }: EventType): string[] | undefined {
  return 'shape' in schema ? Object.keys(asRecord(schema.shape)) : undefined;
}

function refuse(detail: string): never {
  throw new Problem('saga-answer-invalid', detail);
}
