import { isDeepStrictEqual } from 'node:util';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { Decoder, writtenVersion, type WireMessage } from '@tradewind/messages/codec.ts';
import type { DataOf, EventType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { blank, replacePersonal } from '@tradewind/messages/personal.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import { CommandAnswered, toDetail } from '../../commands/engine-events.ts';
import { checkMadeData } from '../../parts/own-events.ts';
import { toStreamId } from '../../parts/stream-id.ts';
import { marksOf } from '../../privacy/personal-messages.ts';
import type { CommandStep, SagaDefinition, StepDefinition, Trigger } from '../definition.ts';
import type { StepInput } from '../domain/choose-step.ts';
import { baseOf } from '../domain/instance.ts';
import type { SagaInput } from '../domain/transition.ts';
import { answersTo, eventsReadBy, qualifiedName } from '../needs.ts';
import { parseCommandId, type CommandName } from './commands.ts';

/**
 * An event translated into an input for one saga. If several of its steps wait for such an event, `rivals` has the
 * input for each, and the saga's state chooses one. A start has its parsed input, and no plan yet: that is chosen when
 * it is handled.
 */
export type Addressed = { id: string; input: SagaInput; rivals?: StepInput[] } | { start: unknown };

/** A saga that an event concerns, with the steps that the event may end, if those are known. */
export interface Addressee {
  id: string;
  steps?: string[];
}

interface StepAddressed {
  id: string;
  input: StepInput;
  rivals?: StepInput[];
}

/** Finds out which sagas of one kind an event of the log concerns. */
export class SagaInputs {
  readonly #definition: SagaDefinition;
  readonly #decoder: Decoder<EventType>;
  /** Steps that find their saga by a field of the event, by the wire type of that event. */
  readonly #keyed = new Map<string, (StepDefinition & { key: string })[]>();
  /** The wire types of the service's own events that start the saga, at the version that this process writes. */
  readonly #ownStarts: Set<string>;
  /** The wire types of the events that start or cancel the saga, without their versions. */
  readonly #triggerTypes: Set<string>;
  /** The ids of the sagas' commands begin with this. */
  readonly #commandPrefix: string;

  constructor(definition: SagaDefinition) {
    this.#definition = definition;
    this.#decoder = new Decoder([CommandAnswered, ...eventsReadBy(definition)]);
    this.#commandPrefix = `${qualifiedName(definition)}:`;
    this.#triggerTypes = new Set(definition.triggers.map(({ event }) => event.definition.type));
    const starts = definition.triggers.filter(({ type }) => type === 'start').map(({ event }) => event);
    const own = starts.filter(({ service }) => service === definition.contract.service);
    this.#ownStarts = new Set(own.map(({ definition: event }) => `${event.type}.v${writtenVersion(event)}`));
    for (const step of definition.steps.values())
      if (hasKey(step))
        for (const { definition: answer } of answersTo(step))
          this.#keyed.set(answer.type, [...(this.#keyed.get(answer.type) ?? []), step]);
  }

  /**
   * Whether an event may concern these sagas, judged by its type alone, so that other events cost neither decoding nor
   * a transaction.
   */
  concerns(envelope: Envelope): boolean {
    return this.#decoder.find(envelope) !== undefined;
  }

  /** Whether the user's code decides if an event starts or cancels a saga. */
  isTrigger(envelope: Envelope): boolean {
    return this.#triggerTypes.has(this.#decoder.find(envelope)?.definition.type ?? '');
  }

  /** Whether a service's event answers a command of these sagas, and can mean nothing else to them. */
  isOnlyAnswer(envelope: Envelope): boolean {
    const message = this.#decoder.find(envelope);
    if (!message || message === CommandAnswered || this.#concernsOthers(message.definition.type)) return false;
    return envelope.causationid.startsWith(this.#commandPrefix);
  }

  /** Whether an event of this type may concern other sagas than the sender of its command. */
  #concernsOthers(type: string): boolean {
    return this.#keyed.has(type) || this.#triggerTypes.has(type);
  }

  /** Whether an event of the saga's own service may start it. */
  isOwnStart({ type }: Pick<Envelope, 'type'>): boolean {
    return this.#ownStarts.has(type);
  }

  /**
   * Translates an event into inputs for sagas. It is validated only if something is wrong with it, since stored events
   * are valid.
   * @throws CodedError `message-invalid`, and as `Decoder.decode`
   */
  read(envelope: Envelope): Addressed[] {
    const message = this.#decoder.find(envelope);
    if (!message) return [];
    try {
      const found = this.#address(message, envelope);
      if (found.some((each) => 'id' in each && each.id !== envelope.correlationid)) this.#decoder.check(envelope);
      return found.filter((each) => !('id' in each) || isIdOf(envelope.tenant, each.id));
    } catch (error) {
      if (!(error instanceof CodedError)) this.#decoder.check(envelope);
      throw error;
    }
  }

  /** Returns the sagas that an event may move on. */
  sagasOf(envelope: Envelope): Addressee[] {
    const stepsOf = (inputs: SagaInput[]) => inputs.flatMap((input) => ('step' in input ? baseOf(input.step) : []));
    try {
      return this.read(envelope).flatMap((each) =>
        'id' in each ? { id: each.id, steps: stepsOf(each.rivals ?? [each.input]) } : [],
      );
    } catch {
      return this.#guessSagas(envelope).map((id) => ({ id }));
    }
  }

  /** An event that cannot be read, such as one of a newer release, may be for the sender of its command, or for a saga that it names. */
  #guessSagas(envelope: Envelope): string[] {
    const { tenant, data, causationid, correlationid } = envelope;
    const keyed = this.#keyed.get(this.#decoder.find(envelope)?.definition.type ?? '') ?? [];
    const named = keyed.map(({ key }) => toStreamId(tenant, asRecord(data)[key]));
    return [correlationid, parseCommandId(causationid)?.id, ...named].filter((id) => id !== undefined);
  }

  #address(message: EventType, envelope: Envelope): Addressed[] {
    const { data } = this.#decoder.decode(envelope);
    const { type } = message.definition;
    const { causationid } = envelope;
    const cause = causationid?.startsWith(this.#commandPrefix) ? parseCommandId(causationid) : undefined;
    const answers = cause ? this.#answers(cause, envelope) : [];
    if (!this.#concernsOthers(type)) return answers;
    // The answer to one of this saga's commands belongs to the step that sent it, whatever its fields say.
    const keyed = (this.#keyed.get(type) ?? []).filter((step) => step.kind === 'event' || !cause);
    const awaited = keyed.flatMap((step) =>
      this.#toInputs(step, envelope).map((input) => ({
        id: toStreamId(envelope.tenant, asRecord(data)[step.key]) ?? '',
        input,
      })),
    );
    return [
      ...(awaited.length > 0 ? oneForEachSaga([...answers, ...awaited]).map((each) => this.#inRounds(each)) : answers),
      ...this.#definition.triggers
        .filter(({ event }) => event.definition.type === type)
        .flatMap((each) =>
          each.type === 'start'
            ? toStart(this.#definition, each, data, envelope)
            : toCancel(each, [data, this.#withoutPersonal(envelope)], envelope),
        ),
    ];
  }

  /** Returns an event's data with placeholders for its personal values, for the texts that are stored in clear. */
  #withoutPersonal(event: WireMessage): unknown {
    const { data } = this.#decoder.decode(event);
    const message = this.#decoder.find(event);
    return message ? replacePersonal(marksOf(message), data, blank) : data;
  }

  /** A step of a `repeat` is its own rival: one event must not end it in two rounds. */
  #inRounds(addressed: StepAddressed): StepAddressed {
    const { input, rivals } = addressed;
    const repeats = this.#definition.steps.get(baseOf(input.step))?.within !== undefined;
    return repeats && !rivals ? { ...addressed, rivals: [input] } : addressed;
  }

  #answers({ id, step: name, resumed }: CommandName, envelope: Envelope): StepAddressed[] {
    const step = this.#definition.steps.get(baseOf(name));
    if (step?.kind !== 'command') return [];
    const inputs =
      this.#decoder.find(envelope) === CommandAnswered
        ? this.#ofRuntime(step, envelope)
        : this.#toInputs(step, envelope);
    return inputs.map((input) => ({
      id,
      input: { ...input, step: name, isAnswer: true, ...(input.type === 'rejected' && { resumed }) },
    }));
  }

  #ofRuntime(step: CommandStep, envelope: Envelope): StepInput[] {
    const answer = this.#decoder.parse(envelope).data as DataOf<typeof CommandAnswered>;
    if (answer.outcome === 'events') return this.#ofRepeated(step, answer.events);
    if (answer.outcome === 'rejected') return [{ type: 'rejected', step: step.name, detail: answer.detail }];
    // A step with `key` keeps waiting: its real answer comes later, for example after a provider's callback.
    return answer.outcome === 'accepted' && hasKey(step) ? [] : [{ type: 'done', step: step.name }];
  }

  /**
   * Handles the runtime's answer to a repeated command, which embeds all events that the command produced. Only this
   * complete list can show that none of them is among the step's `done` or `rejected` events.
   */
  #ofRepeated(step: CommandStep, events: WireMessage[]): StepInput[] {
    const inputs = events.flatMap((event) => this.#toInputs(step, event));
    if (inputs.length > 0 || step.key !== undefined) return inputs;
    const types = events.map(({ type }) => type).join(', ');
    const detail = toDetail(`it was answered by ${types}, which the step lists neither as done nor as rejected`);
    return [{ type: 'rejected', step: step.name, detail, unclear: true }];
  }

  #toInputs(step: StepDefinition, { type, data }: WireMessage): StepInput[] {
    const known = this.#decoder.find({ type })?.definition.type;
    const isAmong = (events: readonly EventType[]) => events.some(({ definition }) => definition.type === known);
    if (step.kind === 'command' && (isAmong(step.rejected) || isAmong(step.tolerated ?? []))) {
      const tolerable = !isAmong(step.rejected) && { tolerable: { answer: { type, data } } };
      const detail = detailOf(step, this.#decoder.decode({ type, data }), this.#withoutPersonal({ type, data }));
      return [{ type: 'rejected', step: step.name, detail, ...tolerable }];
    }
    const isDone = isAmong(step.kind === 'command' ? step.done : answersTo(step));
    return isDone ? [{ type: 'done', step: step.name, answer: { type, data } }] : [];
  }
}

/** Whether a scoped id is valid, and the tenant's. An event never reaches a saga of another tenant. */
function isIdOf(tenant: string | undefined, id: string): boolean {
  return toStreamId(tenant, unscopedId(id)) === id;
}

export function hasKey(step: StepDefinition): step is StepDefinition & { key: string } {
  return 'key' in step && step.key !== undefined;
}

/** Joins the inputs that an event has for several steps of one saga, since an event ends one step. */
function oneForEachSaga(awaited: StepAddressed[]): StepAddressed[] {
  return awaited.flatMap((each, at) => {
    const rivals = awaited.filter(({ id }) => id === each.id).map(({ input }) => input);
    if (rivals.length < 2) return [each];
    return awaited.findIndex(({ id }) => id === each.id) === at ? [{ ...each, rivals }] : [];
  });
}

function toStart(
  { input }: SagaDefinition,
  trigger: Trigger & { type: 'start' },
  data: unknown,
  { time }: Envelope,
): Addressed[] {
  const start = trigger.read(data, { time });
  return start === undefined ? [] : [{ start: checkMadeData(input, start, [trigger.event]) }];
}

function toCancel(
  trigger: Trigger & { type: 'cancel' },
  [data, blanked]: [unknown, unknown],
  { tenant }: Envelope,
): Addressed[] {
  const { id, ...why } = trigger.read(data) ?? {};
  if (id === undefined || !('reason' in why)) return [];
  const { reason = why.reason, detail } = isDeepStrictEqual(data, blanked) ? why : (trigger.read(blanked) ?? {});
  return [
    { id: toStreamId(tenant, id) ?? '', input: { type: 'cancel', reason, ...(detail !== undefined && { detail }) } },
  ];
}

function detailOf(step: CommandStep, { type, data }: { type: string; data: unknown }, blanked: unknown): string {
  const unmarked = ['detail', 'reason'].flatMap((field) => {
    const text = asRecord(data)[field];
    return typeof text === 'string' && text === asRecord(blanked)[field] ? text : [];
  });
  return toDetail(step.detail?.(blanked) ?? unmarked[0] ?? type);
}
