import { EventWriter } from '@tradewind/core/parts/own-events.ts';
import type { CommandStep, SagaDefinition } from '@tradewind/core/sagas/definition.ts';
import { isKeptEvent } from '@tradewind/core/sagas/domain/events.ts';
import { baseOf } from '@tradewind/core/sagas/domain/instance.ts';
import { absent, type PendingStep, type SagaState, type Underway } from '@tradewind/core/sagas/domain/state.ts';
import { Journal } from '@tradewind/core/sagas/journal.ts';
import { qualifiedName } from '@tradewind/core/sagas/needs.ts';
import { parseCommandId } from '@tradewind/core/sagas/runtime/commands.ts';
import { mayKeepEarly } from '@tradewind/core/sagas/runtime/early-events.ts';
import type { Addressed } from '@tradewind/core/sagas/runtime/inputs.ts';
import type { Sagas } from '@tradewind/core/sagas/runtime/sagas.ts';
import { isSaga } from '@tradewind/core/sagas/saga.ts';
import { isNudge } from '@tradewind/core/sagas/timer.ts';
import type { VersionedState } from '@tradewind/event-store/aggregates.ts';
import type { AppendEffects, OutgoingTask, StreamWrite, Timer } from '@tradewind/event-store/port.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { toWritten, type WireMessage } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { sourceOf } from '@tradewind/messages/names.ts';
import { aboutScoped, scopedText } from '@tradewind/messages/tenant.ts';
import type { Loss, SagaRepair } from '../report.ts';
import type { Run, StoringService } from '../run.ts';
import { wasSent, type Trace } from './trace.ts';

/** The causation id of events that a recovery creates itself, rather than copies from the log. */
export const RECOVERY = 'recovery';

/** This many sagas are loaded and repaired at once. */
export const WIDTH = 100;

/** The saga and the step that a command belongs to. */
interface Sender {
  id: string;
  step: CommandStep;
  instance: string;
}

export interface LoadedSaga extends VersionedState<SagaState> {
  id: string;
  events: Envelope[];
}

export function listKinds(run: Run): SagaKind[] {
  return run.storing.flatMap((service) =>
    service.declared.parts
      .filter(isSaga)
      .map((saga) => new SagaKind(run, service, service.parts.get(saga)?.value as Sagas)),
  );
}

/** One declared saga during a recovery: it reads the messages and streams of its instances, and writes to them. */
export class SagaKind {
  readonly service: StoringService;
  readonly definition: SagaDefinition;
  readonly journal: Journal;
  readonly parts: Sagas['parts'];
  /** Finds the sagas of another kind in the same service. */
  readonly kinOf: Sagas['kinOf'];
  readonly #run: Run;
  readonly #sagas: Sagas;

  constructor(run: Run, service: StoringService, sagas: Sagas) {
    this.#run = run;
    this.#sagas = sagas;
    this.service = service;
    this.definition = sagas.definition;
    this.journal = new Journal(sagas.definition);
    this.parts = sagas.parts;
    this.kinOf = (saga) => sagas.kinOf(saga);
  }

  /** Yields the timers of the open sagas, in pages. */
  async *timers(): AsyncIterable<Timer[]> {
    const { store } = this.service;
    for (let page = await store.listTimers('', WIDTH); page.length > 0;) {
      this.#run.checkSignal();
      yield page.filter((timer) => this.#sagas.owns(timer) && !isNudge(timer));
      page = await store.listTimers(page.at(-1)?.id ?? '', WIDTH);
    }
  }

  streamOf(id: string): string {
    return `${this.definition.name}-${id}`;
  }

  /** Returns the id of the saga that a stream belongs to, if it is of this kind. */
  idIn(stream: string): string | undefined {
    const prefix = this.streamOf('');
    return stream.startsWith(prefix) ? stream.slice(prefix.length) : undefined;
  }

  commandStep(name: string): CommandStep | undefined {
    const step = this.definition.steps.get(baseOf(name));
    return step?.kind === 'command' ? step : undefined;
  }

  isCompensation(trace: Trace): boolean {
    return wasSent(trace) && this.commandStep(trace.step)?.undoes !== undefined;
  }

  /** Finds the saga and the step that a command id names, if it is one of this kind. */
  findCommand(commandId: string): Sender | undefined {
    const own = parseCommandId(commandId);
    const named =
      own?.saga === qualifiedName(this.definition) ? own : this.definition.format?.parseCommandId?.(commandId);
    const step = named && this.commandStep(named.step);
    return named && step && { id: named.id, step, instance: named.step };
  }

  /**
   * Finds the saga command that caused an event. Events of HTTP requests with an idempotency key are excluded, since a
   * client could choose a request id that looks like a command id.
   */
  findCause({ causationid, source, keydigest }: Envelope): Sender | undefined {
    const named = keydigest === undefined ? this.findCommand(causationid) : undefined;
    return named && source === sourceOf(named.step.send.service) ? named : undefined;
  }

  /** Decrypts the personal fields of messages, so that they look as they do to the service's own code. */
  async open(envelopes: Envelope[]): Promise<Envelope[]> {
    return (await this.parts.context.personal?.openAll(envelopes)) ?? envelopes;
  }

  /** Returns the steps, in sagas of this kind, that an event is an answer to. */
  tracesIn(envelope: Envelope): Trace[] {
    const cause = this.findCause(envelope);
    const traces = this.#read(envelope).flatMap((each): Trace[] => {
      if (!('input' in each) || !('step' in each.input)) return [];
      const { id, rivals = [each.input] } = each;
      return rivals.map((input) => {
        const { step } = input;
        const commandId = cause?.id === id && cause.instance === step ? envelope.causationid : undefined;
        return { id, step, type: 'answer', commandId, input, envelope };
      });
    });
    if (!cause || traces.some(({ commandId }) => commandId !== undefined)) return traces;
    return [
      ...traces,
      { id: cause.id, step: cause.instance, type: 'answer', commandId: envelope.causationid, envelope },
    ];
  }

  /** If an event of a saga's stream records a command step as done, returns that step. */
  stepDoneIn(envelope: Envelope): Omit<Sender, 'id'> | undefined {
    const event = this.journalEvent(envelope);
    // The participant has no event of a step that an operator has ended.
    if (event?.type !== 'SagaStepDone' || event.data.byHand) return undefined;
    const step = this.commandStep(event.data.step);
    return step && { step, instance: event.data.step };
  }

  /** Returns the sagas that an event starts, with their inputs. */
  startsIn(envelope: Envelope): { id: string; input: unknown }[] {
    return this.#read(envelope).flatMap((each) => {
      const id: unknown = 'start' in each ? asRecord(each.start)[this.definition.id] : undefined;
      return 'start' in each && typeof id === 'string'
        ? [{ id: scopedText(envelope.tenant, id), input: each.start }]
        : [];
    });
  }

  /** Wraps the input of a new saga. */
  wrapInput(data: unknown): WireMessage {
    return toWritten(this.definition.input.definition, data);
  }

  /** Returns those of these sagas that the store does not have. */
  async findAbsent(ids: string[]): Promise<Set<string>> {
    const places = [...new Set(ids)].map((id) => ({ id, stream: this.streamOf(id), version: 1 }));
    const found = places.length > 0 ? await this.service.store.findEventIds(places) : [];
    const unstarted = await this.#findUnstarted(places.filter((_, at) => found[at] !== undefined));
    const missing = places.filter(({ stream }, at) => found[at] === undefined || unstarted.has(stream));
    const { declared, store } = this.service;
    // An open aggregate keeps the answers to a saga that has expired.
    const expired = new Set(declared.retention && (await store.findTombstones?.(missing.map(({ stream }) => stream))));
    return new Set(missing.filter(({ stream }) => !expired.has(stream)).map(({ id }) => id));
  }

  /** Finds those of these streams that have only events which wait for their saga's start. */
  async #findUnstarted(places: { stream: string }[]): Promise<Set<string>> {
    if (places.length === 0 || !mayKeepEarly(this.definition)) return new Set();
    const loaded = await this.service.store.load(places.map(({ stream }) => ({ stream })));
    return new Set(loaded.filter(({ events }) => events.every(isKeptEvent)).map(({ stream }) => stream));
  }

  async load(id: string): Promise<LoadedSaga> {
    const stream = this.streamOf(id);
    const [{ version, events } = { version: 0, events: [] }] = await this.parts.context.store.load([{ stream }]);
    const state = events.reduce((saga, event) => this.journal.evolve(saga, this.journal.decode(event)), absent);
    return { id, stream, version, events, state };
  }

  writer(id: string, causationid = RECOVERY): EventWriter {
    return new EventWriter(this.parts.context, id, { ...aboutScoped(id), causationid });
  }

  /**
   * Builds the commands of these steps.
   * @throws whatever the declaration's `data` throws · CodedError `message-invalid`
   */
  commandsFor(id: string, saga: Underway, steps: readonly PendingStep[]): OutgoingTask[] {
    return this.parts.commands.tasksFor(id, saga, steps, this.writer(id));
  }

  /** Builds the first command of a step; undefined if the saga lacks the data for it. */
  tryCommand(id: string, saga: Underway, step: string): OutgoingTask | undefined {
    try {
      return this.commandsFor(id, saga, [{ step, attempt: 1, resumed: 0 }])[0];
    } catch {
      return undefined;
    }
  }

  /**
   * Tells a step's participant that it may have handled the step's command, and lost that commit in a restore.
   * @returns whether the command may have had an effect on an external system, such as a payment provider.
   */
  async markInDoubt(id: string, saga: Underway, name: string, message?: WireMessage): Promise<boolean> {
    const step = this.commandStep(name);
    if (!step || !this.#run.has('doubted', step.send.service)) return false;
    const command = {
      id: this.parts.commands.idOf(id, saga, { step: name, resumed: 0 }),
      type: step.send.definition.type,
      message: message ?? this.tryCommand(id, saga, name)?.envelope,
    };
    const hooks = this.#run.storeOf(step.send.service)?.hooks ?? [];
    return (await Promise.all(hooks.map(async (hook) => hook.doubt?.(command)))).includes(true);
  }

  async append(writes: StreamWrite[], effects: AppendEffects): Promise<void> {
    await this.parts.context.store.append(writes, effects);
  }

  repaired(id: string, action: SagaRepair['action'], steps: string[]): void {
    this.#run.findings.repaired({ service: this.service.name, saga: this.definition.title, id, action, steps });
  }

  lost(id: string, kind: Loss['kind'], detail: string): void {
    this.#run.findings.lost({ kind, service: this.service.name, subject: this.streamOf(id), detail });
  }

  /** Reads an event of a saga's own stream. */
  journalEvent(envelope: Envelope) {
    try {
      return this.journal.read(this.journal.decode(envelope));
    } catch {
      return undefined; // The ledger reports events that cannot be decoded.
    }
  }

  /** An event that cannot be read concerns no saga: the saga's consumer has parked it. */
  #read(envelope: Envelope): Addressed[] {
    try {
      return this.parts.inputs.read(envelope);
    } catch {
      return [];
    }
  }
}
