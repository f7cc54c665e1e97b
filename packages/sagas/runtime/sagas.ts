import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import { messageFields } from '@tradewind/chassis/log-fields.ts';
import { EventWriter } from '@tradewind/declaration/commands/own-events.ts';
import { readStreamId } from '@tradewind/declaration/commands/stream-id.ts';
import type { PartContext } from '@tradewind/declaration/part.ts';
import { Aggregates, type VersionedState } from '@tradewind/event-store/aggregates.ts';
import type { AppendEffects, StoredResponse, Timer } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { parseData, wireType } from '@tradewind/messages/codec.ts';
import type { Envelope, Lineage } from '@tradewind/messages/envelope.ts';
import type { LoadedSubject, SagaDefinition, SagaSubject } from '../definition.ts';
import type { Plan, SagaEvent } from '../domain/events.ts';
import { underway, type SagaState } from '../domain/state.ts';
import { transition, type SagaInput, type Transition } from '../domain/transition.ts';
import { Journal, type JournalEntry } from '../journal.ts';
import { qualifiedName } from '../needs.ts';
import { announcedBy } from './announcements.ts';
import { SagaCommands } from './commands.ts';
import { SagaInputs } from './inputs.ts';
import { SagaTimers, type TimerSettings } from './saga-timers.ts';
import { toFailedSaga, type FailedSaga, type TimerData } from './timer.ts';

/** The message or request that led to an input, and its trace. */
export type Cause = Omit<Lineage, 'correlationid'>;

interface SagasOptions extends TimerSettings {
  context: Pick<PartContext, 'contract' | 'runtime' | 'store'>;
  subject: SagaSubject | undefined;
  /** The plan for a new saga. @throws CodedError `saga-not-deployed` */
  choosePlan(): Plan;
  /** Called with events after their commit. */
  count(events: SagaEvent[]): void;
}

export interface InputOptions {
  cause: Cause;
  /** Called with the saga as the store holds it now. It throws to refuse the input. */
  check?(saga: SagaState): void;
  /** Makes the response to store with the transition, from the version that the saga's stream gets. */
  respond?(written: { stream: string; version: number }): StoredResponse;
}

interface Handling extends InputOptions {
  inbox?: AppendEffects['inbox'];
  timer?: TimerData;
}

interface Decision {
  id: string;
  before: VersionedState<SagaState>;
  result: Transition;
  subject: LoadedSubject | undefined;
}

/** Timers read at a time: every saga in progress has one. */
const MAX_TIMERS = 10_000;

/** Runs the sagas of one kind. Each transition is one commit: events, commands, timer, and inbox row or response. */
export class Sagas {
  readonly definition: SagaDefinition;
  readonly #options: SagasOptions;
  readonly #journal: Journal;
  readonly #states: Aggregates<SagaState, JournalEntry>;
  readonly #commands: SagaCommands;
  readonly #inputs: SagaInputs;
  readonly #timers: SagaTimers;
  /** Runs the inputs of a saga one after another, so that they do not conflict in the store. */
  readonly #queue = new KeyedQueue();

  constructor(definition: SagaDefinition, options: SagasOptions) {
    const { store, runtime } = options.context;
    this.definition = definition;
    this.#options = options;
    this.#journal = new Journal(definition);
    this.#commands = new SagaCommands(definition);
    this.#inputs = new SagaInputs(definition);
    this.#timers = new SagaTimers(definition, this.#commands, runtime.clock, options);
    this.#states = new Aggregates({
      store,
      ...runtime,
      decider: this.#journal,
      decode: (envelope) => this.#journal.decode(envelope),
      snapshotSchema: 'saga.1',
      cacheSize: 3_000,
    });
  }

  /**
   * Starts a saga, unless one has its id.
   * @throws Refusal `id-invalid` · CodedError `message-invalid` · `saga-not-deployed`
   */
  start(input: unknown, options: InputOptions): Promise<void> {
    return this.#start(input, options);
  }

  /** Cancels a saga, unless it is confirmed or cancelled already. */
  cancel(id: string, reason: string, options: InputOptions): Promise<void> {
    return this.#handle(id, () => ({ type: 'cancel', reason }), options);
  }

  /** Tries the failed compensation of a saga again, if it has one. */
  resume(id: string, by: string, options: InputOptions): Promise<void> {
    return this.#handle(id, () => ({ type: 'resume', by }), options);
  }

  /** A saga as the store holds it now. */
  async load(id: string): Promise<SagaState> {
    return (await this.#states.loadOne(this.#streamOf(id), true)).state;
  }

  /** The input of a saga, at its current version; undefined if there is no such saga. */
  inputOf(saga: SagaState): unknown {
    const input = saga.status === 'ended' ? saga.input : underway(saga)?.input;
    return input && this.#commands.inputOf({ input });
  }

  /** Sagas that wait for an operator, longest first. `complete` is false if there may be more. */
  async listFailed(): Promise<{ failed: FailedSaga[]; complete: boolean }> {
    const { context, reminderMs } = this.#options;
    const timers = await context.store.dueTimers(context.runtime.clock.now() + reminderMs, MAX_TIMERS);
    const failed = timers.filter((timer) => this.owns(timer)).flatMap((timer) => toFailedSaga(timer) ?? []);
    return { failed: failed.sort((a, b) => a.since - b.since), complete: timers.length < MAX_TIMERS };
  }

  concerns(envelope: Envelope): boolean {
    return this.#inputs.concerns(envelope);
  }

  /** Handles an event from the log. It takes effect once, however often it is delivered. */
  async handleEvent(envelope: Envelope): Promise<void> {
    const { id: messageId, traceparent } = envelope;
    const cause = { causationid: messageId, ...(traceparent !== undefined && { traceparent }) };
    const consumer = qualifiedName(this.definition);
    for (const [at, addressed] of this.#inputs.read(envelope).entries()) {
      const handling = { cause, inbox: { consumer, messageId: at === 0 ? messageId : `${messageId}#${at}` } };
      if ('id' in addressed) await this.#handle(addressed.id, () => addressed.input, handling);
      else await this.#start(addressed.start, handling);
    }
  }

  /** A timer without the name of a saga was set by the code that a format stands for. */
  owns({ data }: Timer): boolean {
    const { saga } = Object(data) as TimerData;
    return saga === undefined ? this.definition.format !== undefined : saga === this.definition.name;
  }

  /** Handles a due timer. If several replicas do, one succeeds and the others find it replaced. */
  handleTimer({ id: timerId, data }: Timer): Promise<void> {
    const timer = data as TimerData;
    const { id = timerId, traceparent } = timer;
    const cause = { causationid: `${id}:timeout`, ...(traceparent !== undefined && { traceparent }) };
    return this.#handle(id, (saga) => this.#timers.toInput(id, saga, timer), { cause, timer });
  }

  async #start(given: unknown, handling: Handling): Promise<void> {
    const { definition } = this.definition.input;
    const input = { type: wireType(definition), data: parseData(definition, given) };
    const id = readStreamId(input.data, this.definition.id);
    await this.#handle(id, () => ({ type: 'start', input, plan: this.#options.choosePlan() }), handling, true);
  }

  /** @param begins the stream nearly always begins here: it is first decided without asking the store, and the append checks it. */
  async #handle(
    id: string,
    toInput: (saga: SagaState) => SagaInput,
    handling: Handling,
    begins = false,
  ): Promise<void> {
    const stream = this.#streamOf(id);
    const attempt = async (again: boolean): Promise<void> => {
      const fresh = again || !(handling.inbox || begins);
      const before =
        begins && !fresh ? this.#states.cachedOrInitial(stream) : await this.#states.loadOne(stream, fresh);
      handling.check?.(before.state);
      const input = toInput(before.state);
      const decision = await this.#decide(id, input, before, again);
      const { events, timer } = decision.result;
      if (!handling.inbox && !handling.respond && events.length === 0 && !timer) return;
      await this.#commit(decision, handling);
      this.#timers.learn(id, input, before.state, decision.result);
      this.#report(id, decision.result, handling.cause);
    };
    await this.#queue.run([id], () => retryOnConflict(this.#options.context.runtime, attempt));
  }

  /** The subject is loaded only for a transition that confirms or cancels it. */
  async #decide(id: string, input: SagaInput, before: VersionedState<SagaState>, fresh: boolean): Promise<Decision> {
    const ruleOf = (step: string) => this.#commands.stepOf(step);
    const result = transition(input, before.state, { ruleOf });
    const subject = result.conclusion && (await this.#options.subject?.load(id, fresh));
    const { cancelledFor } = subject ?? {};
    if (cancelledFor === undefined) return { id, before, result, subject };
    return { id, before, subject, result: transition(input, before.state, { ruleOf, cancelledFor }) };
  }

  async #commit(decision: Decision, { cause, inbox, respond, timer }: Handling): Promise<void> {
    const { id, before, result, subject } = decision;
    const { context } = this.#options;
    const lineage = { ...cause, correlationid: id };
    const writer = new EventWriter(context, id, lineage);
    const entries = this.#entriesOf(decision);
    const events = entries.map(({ message, event }) => writer.message(message, event.data));
    const concluded = result.conclusion && subject?.conclude(result.conclusion, lineage);
    const commands = 'pending' in result.after ? this.#commands.tasksFor(id, result.after, result.asked, writer) : [];
    const timers = this.#timers.effectsOf(result, { id, traceparent: cause.traceparent, before: timer });
    const response = respond?.({ stream: before.stream, version: before.version + events.length });
    const writes = [
      { stream: before.stream, expected: before.version, events },
      ...(concluded ? [concluded.write] : []),
    ];
    await context.store.append(writes, { inbox, response, timers, tasks: [...commands, ...(concluded?.tasks ?? [])] });
    this.#states.cacheAppended(before, entries);
    concluded?.committed();
  }

  #entriesOf({ id, before, result }: Decision): JournalEntry[] {
    const announced = announcedBy(this.definition, before.state, result, () => this.inputOf(result.after));
    return [
      ...result.events.flatMap((event) => this.#journal.write(event, id)),
      ...announced.map((event) => this.#journal.ofContract(event)),
    ];
  }

  #report(id: string, { events, after, timer }: Transition, { traceparent }: Cause): void {
    this.#options.count(events);
    if (after.status !== 'compensation-failed' || timer !== 'remind') return;
    const { step, detail } = after;
    this.#options.context.runtime.logger.error(
      {
        code: 'compensation-failed',
        [this.definition.id]: id,
        step,
        detail,
        ...messageFields({ traceparent, correlationid: id }),
      },
      'a compensation failed: look into it, then resume the saga',
    );
  }

  #streamOf(id: string): string {
    return `${this.definition.name}-${id}`;
  }
}
