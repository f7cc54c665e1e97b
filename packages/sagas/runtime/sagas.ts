import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import { readStreamId } from '@tradewind/declaration/commands/stream-id.ts';
import type { PartContext } from '@tradewind/declaration/part.ts';
import { Aggregates, type VersionedState } from '@tradewind/event-store/aggregates.ts';
import type { AppendEffects, EventStore, StoredResponse, Timer } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { isOutage } from '@tradewind/log/parking/redelivery.ts';
import { parseData, wireType } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { SYSTEM } from '@tradewind/messages/principal.ts';
import type { SagaDefinition } from '../definition.ts';
import { chooseStep, NO_STEP, type StepInput } from '../domain/choose-step.ts';
import { needsInbox } from '../domain/duplicates.ts';
import type { Plan } from '../domain/events.ts';
import type { SagaState } from '../domain/state.ts';
import type { SagaInput } from '../domain/transition.ts';
import { sagaErrors } from '../errors.ts';
import { Journal, type JournalEntry } from '../journal.ts';
import { qualifiedName } from '../needs.ts';
import { joinChanges, SagaChanges, type Cause, type Change, type ChangeParts } from './changes.ts';
import { SagaCommands } from './commands.ts';
import { EarlyStart } from './early-start.ts';
import { Family, type Kin } from './family.ts';
import { SagaInputs } from './inputs.ts';
import { SagaTimers, type TimerSettings } from './saga-timers.ts';
import { toFailedSaga, type FailedSaga, type TimerData } from './timer.ts';

interface SagasOptions extends TimerSettings, Pick<ChangeParts, 'subject' | 'count'> {
  context: Pick<PartContext, 'contract' | 'runtime' | 'store' | 'personal'>;
  /**
   * Returns the plan for a new saga.
   * @throws CodedError `saga-not-deployed`
   */
  choosePlan(isChild?: boolean): Plan;
  /** Finds the sagas of another kind in the same service. */
  kinOf?(saga: string): Kin | undefined;
}

export interface InputOptions {
  cause: Cause;
  /** Called with the saga as the store holds it now. It throws to refuse the input. */
  check?(saga: SagaState): void;
  /** Makes the response to store with the transition, from the version that the saga's stream gets. */
  respond?(written: { stream: string; version: number }): StoredResponse;
}

interface Handling extends InputOptions {
  toInput(saga: SagaState): SagaInput | Promise<SagaInput>;
  /** The inbox row of a message from the log. It is written only if the saga's state cannot detect a duplicate. */
  inbox?: AppendEffects['inbox'];
  /** The causation id of a message from the log, which may be the id of one of the saga's commands. */
  answerTo?: string;
  timer?: TimerData;
  /**
   * Set if the saga almost certainly does not exist yet. The input is then first decided without reading the store, and
   * the append's version check catches the exception.
   */
  begins?: boolean;
}

interface Prepared {
  change: Change;
  inbox: AppendEffects['inbox'];
}

/** Messages that are queued for the same saga, and whether a single commit has handled them all. */
interface Gathering {
  handlings: [Handling, ...Handling[]];
  handled: Promise<boolean>;
}

/** The most timers that are read at a time. Every saga in progress has one. */
const MAX_TIMERS = 10_000;
/** The most sagas of one nudge that are visited at a time. */
const VISITS_AT_ONCE = 50;

/**
 * Runs the sagas of one kind. The events, commands and timer of a transition are one commit, with its inbox row or
 * response. Each id here is scoped by its tenant.
 */
export class Sagas implements Kin {
  readonly definition: SagaDefinition;
  readonly #options: SagasOptions;
  readonly #states: Aggregates<SagaState, JournalEntry>;
  readonly #commands: SagaCommands;
  readonly #inputs: SagaInputs;
  readonly #timers: SagaTimers;
  readonly #changes: SagaChanges;
  readonly #earlyStart: EarlyStart;
  readonly #family: Family;
  /** Runs the inputs of a saga one after another, so that they do not conflict in the store. */
  readonly #queue = new KeyedQueue();
  readonly #gatherings = new Map<string, Gathering>();

  constructor(definition: SagaDefinition, options: SagasOptions) {
    const { store, runtime } = options.context;
    this.definition = definition;
    this.#options = options;
    const journal = new Journal(definition);
    const commands = (this.#commands = new SagaCommands(definition));
    const inputs = (this.#inputs = new SagaInputs(definition));
    const timers = (this.#timers = new SagaTimers(definition, commands, runtime.clock, options));
    const states = (this.#states = new Aggregates({
      store,
      ...runtime,
      decider: journal,
      decode: (envelope) => journal.decode(envelope),
      snapshotSchema: 'saga.1',
      cacheSize: 3_000,
    }));
    this.#changes = new SagaChanges({ ...options, definition, journal, states, commands, timers });
    this.#family = new Family(this, commands, (saga) => this.kinOf(saga));
    this.#earlyStart = new EarlyStart({
      clock: runtime.clock,
      mayStart: (event) => inputs.isOwnStart(event),
      prepare: (event) => this.#prepareStart(event),
    });
  }

  /** The parts that read and prepare changes without committing them, for a recovery. */
  get parts() {
    const { context, subject, stepTimeoutMs, reminderMs } = this.#options;
    const settings: TimerSettings = { stepTimeoutMs, reminderMs };
    return { context, subject, settings, commands: this.#commands, inputs: this.#inputs, changes: this.#changes };
  }

  /**
   * Starts a saga, unless one with its id exists.
   * @throws Refusal `id-invalid` · CodedError `message-invalid` · `saga-not-deployed`
   */
  async start(input: unknown, options: InputOptions): Promise<void> {
    return this.startParsed(parseData(this.definition.input.definition, input), options);
  }

  /** Like `start`, for an input that the saga's schema has already parsed. */
  async startParsed(input: unknown, options: InputOptions): Promise<void> {
    const { id, toInput } = this.#toStart(input, options.cause.tenant);
    return this.#handle(id, { ...options, toInput, begins: true });
  }

  /** Cancels a saga, unless it is confirmed or cancelled already. */
  cancel(id: string, reason: string, options: InputOptions): Promise<void> {
    return this.#handle(id, { ...options, toInput: () => ({ type: 'cancel', reason }) });
  }

  /** Tries the failed compensation of a saga again, if it has one. */
  resume(id: string, by: string, options: InputOptions): Promise<void> {
    return this.#handle(id, { ...options, toInput: () => ({ type: 'resume', by }) });
  }

  chooseChildPlan(): Plan {
    return this.#options.choosePlan(true);
  }

  /**
   * Finds the sagas of another kind in the same service.
   * @throws CodedError `saga-step-unknown`
   */
  kinOf(saga: string): Kin {
    return this.#options.kinOf?.(saga) ?? refuseUnknown(saga);
  }

  /** Gives a saga an input from its parent or its child. */
  apply(id: string, input: SagaInput, cause: Cause): Promise<void> {
    return this.#handle(id, { cause, toInput: () => input });
  }

  /** Loads a saga's current state from the store. */
  async load(id: string): Promise<SagaState> {
    return (await this.loadVersioned(id)).state;
  }

  loadVersioned(id: string): Promise<VersionedState<SagaState>> {
    return this.#states.loadOne(this.#streamOf(id), true);
  }

  /** Returns the input of a saga, at its current version; undefined if there is no such saga. */
  inputOf(saga: SagaState): unknown {
    return this.#commands.inputIn(saga);
  }

  /** Lists the sagas whose compensation failed, longest waiting first. `complete` is false if there may be more. */
  async listFailed(): Promise<{ failed: FailedSaga[]; complete: boolean }> {
    const { context, reminderMs } = this.#options;
    const timers = await context.store.dueTimers(context.runtime.clock.now() + reminderMs, MAX_TIMERS);
    const failed = timers.filter((timer) => this.owns(timer)).flatMap((timer) => toFailedSaga(timer) ?? []);
    return { failed: failed.sort((a, b) => a.since - b.since), complete: timers.length < MAX_TIMERS };
  }

  concerns(envelope: Envelope): boolean {
    return this.#inputs.concerns(envelope);
  }

  /** Makes the appends of the service also start the sagas that their events trigger, unless the event must wait. */
  startingWith(append: EventStore['append'], mustWait: (event: Envelope) => boolean): EventStore['append'] {
    return this.#earlyStart.around(append, mustWait);
  }

  /** Handles an event from the log. It takes effect once, however often it is delivered. */
  async handleEvent(envelope: Envelope): Promise<void> {
    // This is undefined if another process committed the event. It may have started the saga, so the store is read.
    const startedEarly = this.#inputs.isOwnStart(envelope) && this.#earlyStart.take(envelope);
    if (startedEarly) return;
    const cause = causeOf(envelope);
    const consumer = qualifiedName(this.definition);
    for (const [at, addressed] of this.#inputs.read(envelope).entries()) {
      const inbox = { consumer, messageId: at === 0 ? envelope.id : `${envelope.id}#${at}` };
      if ('start' in addressed) {
        const { id, toInput } = this.#toStart(addressed.start, envelope.tenant);
        await this.#handle(id, { cause, inbox, toInput, begins: startedEarly === false });
      } else {
        if ('step' in addressed.input) this.#earlyStart.noteAnswer(envelope);
        const { id, input, rivals } = addressed;
        const toInput = rivals ? (saga: SagaState) => this.#chooseStep(id, saga, rivals, envelope) : () => input;
        await this.#handleTogether(id, { cause, inbox, toInput, answerTo: envelope.causationid });
      }
    }
  }

  /**
   * Whether a timer belongs to this kind of saga. A timer without a saga name was set by the hand-written code that a
   * saga with a custom `format` replaces.
   */
  owns({ data }: Timer): boolean {
    const { saga } = Object(data) as TimerData;
    return saga === undefined ? this.definition.format !== undefined : saga === this.definition.name;
  }

  /** Handles a due timer. If several replicas do, one succeeds and the others find it replaced. */
  async handleTimer({ id: timerId, data }: Timer): Promise<void> {
    const timer = data as TimerData;
    const { id = timerId, traceparent } = timer;
    const cause = { causationid: `${id}:timeout`, ...(traceparent !== undefined && { traceparent }), ...SYSTEM };
    if (timer.nudge) return this.#handleNudge(timerId, timer.nudge, { ...cause, causationid: timerId });
    // A restore can lose a nudge, so a saga that waits for its family also looks at it whenever its timer is due.
    const hasFamily = timer.awaited?.some(({ step }) => ['child', 'parent'].includes(this.#commands.stepOf(step).kind));
    try {
      if (hasFamily) await this.#family.visit(id, cause);
    } finally {
      // The steps alongside a child time out even if that child cannot be started.
      await this.#handle(id, { cause, timer, toInput: (saga) => this.#timers.toInput(id, saga, timer) });
    }
  }

  /** Visits the sagas of a nudge. One that fails keeps the nudge due, and holds up none of the others. */
  async #handleNudge(timerId: string, { ids, about }: NonNullable<TimerData['nudge']>, cause: Cause): Promise<void> {
    const errors: unknown[] = [];
    const visit = (id: string) =>
      this.#family.visit(id, cause, about).catch((error: unknown) => void errors.push(error));
    for (let at = 0; at < ids.length && !errors.some(isOutage); at += VISITS_AT_ONCE)
      await Promise.all(ids.slice(at, at + VISITS_AT_ONCE).map(visit));
    if (errors.length > 0) throw errors[0];
    await this.#options.context.store.append([], { timers: { clear: [timerId] } });
  }

  /**
   * Chooses the one step that an event ends. The saga's stream tells whether the event has ended a step before, since a
   * saga may wait for longer than the inbox remembers.
   */
  async #chooseStep(id: string, saga: SagaState, rivals: StepInput[], { id: eventId }: Envelope): Promise<SagaInput> {
    const [loaded] = await this.#options.context.store.load([{ stream: this.#streamOf(id), after: 0 }]);
    const isUsed = loaded?.events.some(({ causationid }) => causationid === eventId);
    return isUsed ? NO_STEP : chooseStep(rivals, saga, (step) => this.#commands.stepOf(step));
  }

  #toStart(data: unknown, tenant: string | undefined): { id: string; toInput(): SagaInput } {
    const input = { type: wireType(this.definition.input.definition), data };
    const id = readStreamId(data, this.definition.id, tenant);
    return { id, toInput: () => ({ type: 'start', input, plan: this.#options.choosePlan() }) };
  }

  async #prepareStart(event: Envelope): Promise<Change | undefined> {
    // The user's code gets a copy, as it does from the log: the event is not stored yet, and must not change.
    const [addressed, ...more] = this.#inputs.read(JSON.parse(JSON.stringify(event)) as Envelope);
    if (!addressed || !('start' in addressed) || more.length > 0) return undefined;
    const { id, toInput } = this.#toStart(addressed.start, event.tenant);
    const before = this.#states.cachedOrInitial(this.#streamOf(id));
    if (before.version > 0) return undefined;
    // The start's principal is `system`, as for a start from the log, although it commits with a user's request.
    const occasion = { id, cause: { ...causeOf(event), ...SYSTEM }, fresh: false };
    const change = await this.#changes.prepare(toInput(), before, occasion);
    return change.ofSubject.length === 0 ? change : undefined;
  }

  async #handle(id: string, handling: Handling): Promise<void> {
    await this.#queue.run([id], () => this.#commit(id, [handling]));
  }

  /**
   * Handles a message in one commit with the others that are queued for the same saga. If that commit fails, each
   * message is handled separately, so that one bad message does not fail the others.
   */
  async #handleTogether(id: string, handling: Handling): Promise<void> {
    const waiting = this.#gatherings.get(id);
    waiting?.handlings.push(handling);
    if (!(await (waiting ?? this.#gather(id, handling)).handled)) await this.#handle(id, handling);
  }

  #gather(id: string, first: Handling): Gathering {
    const handlings: Gathering['handlings'] = [first];
    const handled = this.#queue.run([id], () => {
      this.#gatherings.delete(id);
      const committing = this.#commit(id, handlings);
      return handlings.length === 1 ? committing : committing.catch(() => false);
    });
    this.#gatherings.set(id, { handlings, handled });
    return { handlings, handled };
  }

  /** @returns false if there are several inputs, and they cannot share a commit. */
  async #commit(id: string, handlings: Gathering['handlings']): Promise<boolean> {
    const { runtime } = this.#options.context;
    return (await retryOnConflict(runtime, (again) => this.#attempt(id, handlings, again))) !== false;
  }

  async #attempt(id: string, handlings: Gathering['handlings'], again: boolean): Promise<boolean> {
    const [first, ...others] = handlings;
    const { before, isCurrent } = await this.#loadFor(id, first, again);
    first.check?.(before.state);
    const prepared = await this.#prepare(id, first, before, again);
    const change = others.length === 0 ? prepared.change : await this.#join(id, prepared, others, again);
    if (!change) return false;
    const { inbox } = prepared;
    const { write, ofSubject, tasks, timers, after } = change;
    const response = first.respond?.({ stream: after.stream, version: after.version });
    if (write.events.length === 0 && !(inbox ?? response ?? timers))
      return isCurrent || this.#attempt(id, handlings, true);
    await this.#options.context.store.append([write, ...ofSubject], { inbox, response, timers, tasks });
    change.committed();
    return true;
  }

  /** @returns undefined if an input needs an inbox row, since an append has only one. */
  async #join(id: string, first: Prepared, others: Handling[], fresh: boolean): Promise<Change | undefined> {
    let { change } = first;
    for (const handling of others) {
      const next = await this.#prepare(id, handling, change.after, fresh);
      if (first.inbox || next.inbox) return undefined;
      change = joinChanges(change, next.change);
    }
    return change;
  }

  /**
   * Loads the saga's state for an input. The state may come from the cache and be stale. The append's version check
   * detects that, and an input that writes nothing is decided again on the stored state.
   */
  async #loadFor(id: string, { inbox, begins }: Handling, again: boolean) {
    const stream = this.#streamOf(id);
    const known = this.#states.cachedOrInitial(stream);
    const isCurrent = again || !(begins || (inbox && known.version > 0));
    return { before: begins && !again ? known : await this.#states.loadOne(stream, isCurrent), isCurrent };
  }

  async #prepare(id: string, handling: Handling, before: VersionedState<SagaState>, fresh: boolean): Promise<Prepared> {
    const { cause, timer, inbox, answerTo } = handling;
    const input = await handling.toInput(before.state);
    const isOwnAnswer = 'step' in input && this.#commands.isIdOf(answerTo, id, before.state, input.step);
    const change = await this.#changes.prepare(input, before, { id, cause, timer, fresh });
    return { change, inbox: inbox && needsInbox(input, before.state, isOwnAnswer) ? inbox : undefined };
  }

  #streamOf(id: string): string {
    return `${this.definition.name}-${id}`;
  }
}

function refuseUnknown(saga: string): never {
  throw sagaErrors.error('saga-step-unknown', `this process has no saga ${saga}`);
}

function causeOf({ id, traceparent }: Envelope): Cause {
  return { causationid: id, ...(traceparent !== undefined && { traceparent }) };
}
