import { isDeepStrictEqual } from 'node:util';
import { unlessThrown } from '@tradewind/chassis/unless-thrown.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { Decoder, toWritten, type WireMessage } from '@tradewind/messages/codec.ts';
import { innerSchemas } from '@tradewind/messages/conversions.ts';
import type { z } from 'zod';
import { checkMadeData } from '../../parts/own-events.ts';
import type { CommandStep, SagaDefinition } from '../definition.ts';
import { carriesSent, type EngineEvent, type Sent } from '../domain/events.ts';
import { suffixOf } from '../domain/instance.ts';
import { pendingSteps, sentOf, withSent, type PendingStep, type SagaState, type Underway } from '../domain/state.ts';
import { compensationOf, type Transition } from '../domain/transition.ts';
import { findStep } from '../find-step.ts';
import { defaultData } from '../step-flow.ts';
import type { SagaArguments } from './arguments.ts';

/** An event notes the data of its commands only up to this size, since it must fit into the log after it is sealed. */
const MAX_EVENT_BYTES = 500_000;

const FILLING = ['default', 'prefault', 'catch'];
const defaulting = new WeakMap<z.ZodType, boolean>();

/**
 * Makes the data of a saga's commands. What a `data` function gives when a step is first sent is stored, for the step and for its
 * undo. So a later release changes neither a repeat nor the undo. Data that comes straight from the input needs no copy.
 */
export class SentData {
  readonly #definition: SagaDefinition;
  readonly #arguments: SagaArguments;

  constructor(definition: SagaDefinition, found: SagaArguments) {
    this.#definition = definition;
    this.#arguments = found;
  }

  /**
   * Notes in a transition the data of the steps that it sends for the first time.
   * @throws CodedError `message-invalid` if the data of a step does not fit its command
   */
  note(before: SagaState, result: Transition): Transition {
    const { after, asked, events } = result;
    // A custom format would lose the data.
    if (this.#definition.format || !('pending' in after)) return result;
    const isNew = ({ step, resumed }: PendingStep) =>
      !pendingSteps(before).some((each) => each.step === step && each.resumed === resumed);
    const made = asked.filter(isNew).flatMap(({ step }) => this.#toSent(after, step));
    // A recovery may find only the first events of a commit, so the first one has the note.
    const first = events.find(carriesSent);
    const isStart = first?.type === 'SagaStarted';
    if (!first || (made.length === 0 && !isStart)) return result;
    const fits = made.length === 0 || Buffer.byteLength(JSON.stringify([first, made])) <= MAX_EVENT_BYTES;
    const sent = fits ? made : made.map(({ step, known }) => ({ step, known }));
    const noted = { ...first, data: { ...first.data, sent } } as EngineEvent;
    return { ...result, events: events.with(events.indexOf(first), noted), after: withSent(after, sent, isStart) };
  }

  /** Returns the data of a pending step's command. @throws CodedError `message-invalid` if it does not fit the command */
  of(step: CommandStep, saga: Underway, pending: PendingStep): unknown {
    const isUndo = step.undoes !== undefined;
    const sent = sentOf(saga, isUndo ? step.undoes + suffixOf(pending.step) : pending.step);
    if (!sent && saga.notesAllSent) return this.#straightFromInput(step, saga, pending.step);
    if (isUndo) return this.#ofUndo(step, saga, pending, sent);
    return read(step, sent?.command) ?? this.#make(step, saga, pending.step);
  }

  #toSent(saga: Underway, instance: string): Sent[] {
    const step = this.#commandOf(instance);
    if (!step || step.undoes !== undefined) return [];
    const undoInstance = compensationOf(saga.plan, instance) ?? '';
    const undo = this.#commandOf(undoInstance);
    if (!isComputed(step) && !(undo && isComputed(undo))) return [];
    const command = toWritten(step.send.definition, this.#make(step, saga, instance));
    const undone = undo && unlessThrown(() => toWritten(undo.send.definition, this.#make(undo, saga, undoInstance)));
    return [{ step: instance, known: saga.done.length, command, ...(undone && { undo: undone }) }];
  }

  /** The step had no `data` function when it was sent. One that it has got since counts only if the command now needs it. */
  #straightFromInput(step: CommandStep, saga: Underway, instance: string): unknown {
    if (step.data === defaultData) return this.#make(step, saga, instance);
    return (
      unlessThrown(() => this.#make({ ...step, data: defaultData }, saga, instance)) ?? this.#make(step, saga, instance)
    );
  }

  /**
   * An undo keeps each field that it would have had when its step was sent, unless an answer has changed that field since. A release may
   * mend an undo that was rejected, so a resumed one keeps only the fields that it shares with its step.
   */
  #ofUndo(
    undo: CommandStep,
    saga: Underway,
    { step: instance, resumed }: PendingStep,
    sent: Sent | undefined,
  ): unknown {
    const today = this.#make(undo, saga, instance);
    const stored = read(undo, sent?.undo);
    if (!sent || stored === undefined) return today;
    const withoutAnswers = unlessThrown(() =>
      this.#make(undo, { ...saga, done: saga.done.slice(0, sent.known) }, instance),
    );
    const agree = (one: unknown, other: unknown, field: string) =>
      isDeepStrictEqual(asRecord(one)[field], asRecord(other)[field]);
    const stays = (field: string) =>
      agree(today, withoutAnswers ?? today, field) && (resumed === 0 || agree(stored, sent.command?.data, field));
    const fields = Object.keys({ ...asRecord(stored), ...asRecord(today) });
    const values = fields.map((field) => [field, asRecord(stays(field) ? stored : today)[field]] as const);
    return Object.fromEntries(values.filter(([, value]) => value !== undefined));
  }

  #make({ send, data, declaredAt }: CommandStep, saga: Underway, instance: string): unknown {
    const { input, answers, occasion, sources } = this.#arguments.forData(saga, instance);
    const made = data(input, answers, occasion);
    try {
      return checkMadeData(send, made, sources);
    } catch (error) {
      if (error instanceof Error) error.cause ??= declaredAt;
      throw error;
    }
  }

  #commandOf(instance: string): CommandStep | undefined {
    const step = findStep(this.#definition.steps, instance);
    return step?.kind === 'command' ? step : undefined;
  }
}

function isComputed({ data, list, send }: CommandStep): boolean {
  const { schema } = send.definition;
  return (
    data !== defaultData ||
    list !== undefined ||
    defaulting.getOrInsertComputed(schema, () => hasDefault(schema, new Set()))
  );
}

/** Whether a schema fills in a value, which a release may change. */
function hasDefault(schema: z.ZodType, seen: Set<z.ZodType>): boolean {
  if (seen.has(schema)) return false;
  seen.add(schema);
  return FILLING.includes(schema.def.type) || innerSchemas(schema).some(([, inner]) => hasDefault(inner, seen));
}

/** Upcasts stored data. @returns undefined if there is none, or if this release does not know its command or version */
function read({ send }: CommandStep, stored: WireMessage | undefined): unknown {
  return stored && unlessThrown(() => new Decoder([send]).decode(structuredClone(stored)).data);
}
