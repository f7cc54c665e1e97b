import { Aggregates, type VersionedState } from '@tradewind/event-store/aggregates.ts';
import { storeErrors, type Timer } from '@tradewind/event-store/port.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { parseData, toWritten } from '@tradewind/messages/codec.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { SYSTEM } from '@tradewind/messages/principal.ts';
import type { TakenAttribute } from '../../commands/engine-events.ts';
import type { Owner } from '../../commands/engine-events.ts';
import type { Sender } from '../../commands/runtime/shared-commits/shared-commits.ts';
import { causedUntil } from '../../parts/event-times.ts';
import type { PartContext } from '../../parts/part.ts';
import { LeftOutEvents } from '../../parts/runtime/left-out.ts';
import { readStreamId } from '../../parts/stream-id.ts';
import { Deadlines } from '../deadlines/deadlines.ts';
import { hasDeadline, type OwnOutage } from '../deadlines/limits.ts';
import type { SagaDefinition } from '../definition.ts';
import { chooseStep, NO_STEP, type StepInput } from '../domain/choose-step.ts';
import type { Plan } from '../domain/events.ts';
import type { Origin } from '../domain/inputs.ts';
import { precedesRound } from '../domain/rounds.ts';
import { underway, type SagaState } from '../domain/state.ts';
import type { SagaInput } from '../domain/transition.ts';
import { sagaErrors } from '../errors.ts';
import { findStep } from '../find-step.ts';
import { Journal, type JournalEntry } from '../journal.ts';
import { toMendInput, type Mending } from '../mending/to-input.ts';
import { qualifiedName } from '../needs.ts';
import { findTimer, type TimerData } from '../timer.ts';
import { Beginnings } from './beginnings.ts';
import { causeOf, SagaChanges, type Cause, type ChangeParts } from './changes.ts';
import { SagaCommands } from './commands.ts';
import { Committer, type Handling, type InputOptions } from './committer.ts';
import { originOf, toEarly, type ReadEvent } from './early-events.ts';
import { Family, type Kin } from './family.ts';
import { SagaInputs, type Addressed } from './inputs.ts';
import { SagaTimers, type TimerSettings } from './saga-timers.ts';
import { createSender } from './sender.ts';
import { warnIfUnclear } from './unclear-answer.ts';
import { postponeResend } from './waiting-commands.ts';

interface SagasOptions extends TimerSettings, Pick<ChangeParts, 'subject' | 'count' | 'onNudged'> {
  context: Pick<
    PartContext,
    | 'contract'
    | 'runtime'
    | 'store'
    | 'personal'
    | 'wakeup'
    | 'sharedCommits'
    | 'log'
    | 'lot'
    | 'storeOf'
    | 'sharedProcess'
  >;
  /**
   * Returns the plan for a new saga.
   * @throws CodedError `saga-not-deployed`
   */
  choosePlan(): Plan;
  /** Finds the sagas of another kind in the same service. */
  kinOf?(saga: string): Kin | undefined;
}

export type { InputOptions };

/**
 * The sagas of one kind. It turns requests, events and timers into inputs, which `Committer` decides and commits. Each id
 * here is scoped by its tenant.
 */
export class Sagas implements Kin {
  readonly definition: SagaDefinition;
  readonly beginnings: Beginnings;
  readonly #options: SagasOptions;
  readonly #states: Aggregates<SagaState, JournalEntry>;
  readonly #commands: SagaCommands;
  readonly #inputs: SagaInputs;
  readonly #timers: SagaTimers;
  readonly #changes: SagaChanges;
  readonly #family: Family;
  readonly #committer: Committer;
  readonly #leftOut: LeftOutEvents;
  readonly #deadlines: Deadlines;
  #answeredAt = -Infinity;

  constructor(definition: SagaDefinition, options: SagasOptions) {
    const { store, runtime } = options.context;
    this.definition = definition;
    this.#options = options;
    const journal = new Journal(definition);
    const commands = (this.#commands = new SagaCommands(definition));
    this.#inputs = new SagaInputs(definition);
    this.beginnings = new Beginnings(definition, this.#inputs, options.context);
    this.#deadlines = new Deadlines(definition, this.#inputs, options.context);
    this.#leftOut = new LeftOutEvents(options.context, qualifiedName(definition));
    const timers = (this.#timers = new SagaTimers(definition, commands, runtime.clock, options));
    const states = (this.#states = new Aggregates({
      store,
      ...runtime,
      decider: journal,
      decode: (envelope) => journal.decode(envelope),
      snapshotSchema: 'saga.1',
      cacheSize: 3_000,
      cacheBudget: options.context.sharedProcess?.cacheBudget,
    }));
    const changes = (this.#changes = new SagaChanges({ ...options, definition, journal, states, commands, timers }));
    const streamOf = (id: string) => this.#streamOf(id);
    this.#committer = new Committer({ context: options.context, states, commands, changes, streamOf });
    this.#family = new Family(this, commands, (saga) => this.kinOf(saga));
  }

  /** The parts that read and prepare changes without committing them, for a recovery. */
  get parts() {
    const { context, subject, stepTimeoutMs, reminderMs, needsOperatorMs } = this.#options;
    const settings: TimerSettings = { stepTimeoutMs, reminderMs, needsOperatorMs };
    return {
      context,
      subject,
      settings,
      commands: this.#commands,
      inputs: this.#inputs,
      changes: this.#changes,
      leftOut: this.#leftOut,
      beginnings: this.beginnings,
    };
  }

  /**
   * Starts a saga, unless one with its id exists.
   * @throws Refusal `id-invalid` · CodedError `message-invalid` · `saga-not-deployed`
   */
  async start(input: unknown, options: InputOptions): Promise<void> {
    return this.startParsed(parseData(this.definition.input.definition, input), options);
  }

  /** Like `start`, for an input that the saga's schema has already parsed. */
  async startParsed(
    input: unknown,
    { owner, ...options }: InputOptions & { owner?: Owner | undefined },
  ): Promise<void> {
    // A custom format would lose the owner.
    const { id, toInput } = this.#toStart(input, options.cause.tenant, this.definition.format ? undefined : owner);
    await this.#committer.handle(id, { ...options, toInput, begins: true });
  }

  /** Cancels a saga, unless it is confirmed or cancelled already. */
  cancel(id: string, reason: string, options: InputOptions): Promise<void> {
    return this.#committer.handle(id, { ...options, toInput: () => ({ type: 'cancel', reason }) });
  }

  /** Gives a saga the input that a request makes from its stored state. */
  decide(id: string, handling: InputOptions & Pick<Handling, 'toInput'>): Promise<void> {
    return this.#committer.handle(id, handling);
  }

  /** Tries the failed compensation of a saga again, if it has one. */
  resume(id: string, by: string, options: InputOptions): Promise<void> {
    return this.#committer.handle(id, { ...options, toInput: () => ({ type: 'resume', by }) });
  }

  /**
   * Ends a pending step by hand, and takes back its command.
   * @throws as `toMendInput`, and what the functions of the next steps throw
   */
  mend(id: string, mending: Mending, options: InputOptions): Promise<void> {
    return this.#committer.handle(id, {
      ...options,
      toInput: (saga) => toMendInput(this.definition, id, saga, mending),
    });
  }

  choosePlan(): Plan {
    return this.#options.choosePlan();
  }

  /**
   * Finds the sagas of another kind in the same service.
   * @throws CodedError `saga-step-unknown`
   */
  kinOf(saga: string): Kin {
    return this.#options.kinOf?.(saga) ?? refuseUnknown(saga);
  }

  /** Gives a saga an input from its parent or its child, for which the saga has just been loaded. */
  apply(id: string, input: SagaInput, cause: Cause, origin?: Origin): Promise<void> {
    return this.#committer.handleMessage(id, { cause, origin, toInput: () => input, isJustRead: true });
  }

  /** Loads a saga's current state from the store. */
  async load(id: string): Promise<SagaState> {
    return (await this.loadVersioned(id)).state;
  }

  loadVersioned(id: string): Promise<VersionedState<SagaState>> {
    return this.#states.loadOne(this.#streamOf(id), true);
  }

  /** Returns a saga as this process last knew it, without a read. Its version is 0 if it is not cached. */
  peek(id: string): VersionedState<SagaState> {
    return this.#states.cachedOrInitial(this.#streamOf(id));
  }

  /** Returns the input of a saga, at its current version; undefined if there is no such saga. */
  inputOf(saga: SagaState): unknown {
    return this.#commands.inputIn(saga);
  }

  concerns(envelope: Envelope): boolean {
    return this.#inputs.concerns(envelope);
  }

  /** Passes over an answer from the log that its saga took in the commit that wrote it. @returns false if the event must be handled */
  passOverTaken(envelope: Envelope & TakenAttribute): boolean {
    if (envelope.taken !== true || !this.#inputs.isOnlyAnswer(envelope)) return false;
    this.#answeredAt = Date.parse(envelope.time);
    return true;
  }

  /** Returns the `Sender` by which these sagas take events in a shared commit, unless an event must wait. */
  toSender(mustWait: (event: Envelope) => boolean): Sender {
    return createSender({
      definition: this.definition,
      inputs: this.#inputs,
      committer: this.#committer,
      context: this.#options.context,
      toStart: (data, tenant) => this.#toStart(data, tenant),
      answeredAt: () => this.#answeredAt,
      mustWait,
    });
  }

  /**
   * Handles an event from the log. It takes effect once, however often it is delivered.
   * @param place says where and when the log got the event.
   */
  async handleEvent(envelope: Envelope & TakenAttribute, place?: Partial<LogRecord>): Promise<void> {
    const all = this.#inputs
      .read(envelope)
      .filter((each) => !('start' in each) || this.beginnings.counts(envelope, place));
    if (this.#inputs.isTrigger(envelope)) {
      if (all.length === 0) return this.beginnings.counts(envelope, place) ? this.#leftOut.add(envelope) : undefined;
      if (this.#leftOut.mayHave(envelope) && (await this.#leftOut.has(envelope))) return;
    }
    this.#noteReading(all, envelope);
    if (!all.every((each) => isTakenAnswer(each, envelope))) await this.#handleAll(all, { envelope, at: place?.at });
  }

  #noteReading(all: Addressed[], envelope: Envelope): void {
    for (const addressed of all) {
      warnIfUnclear(this.#options.context.runtime.logger, this.definition, addressed, envelope);
      if ('input' in addressed && 'step' in addressed.input) this.#answeredAt = Date.parse(envelope.time);
    }
  }

  async #handleAll(all: Addressed[], event: ReadEvent): Promise<void> {
    const { envelope } = event;
    const cause = causeOf(envelope);
    const origin = originOf(event);
    const consumer = qualifiedName(this.definition);
    for (const [at, addressed] of all.entries()) {
      if (isTakenAnswer(addressed, envelope)) continue;
      const inbox = { consumer, messageId: at === 0 ? envelope.id : `${envelope.id}#${at}` };
      if ('start' in addressed) {
        const { id, toInput } = this.#toStart(addressed.start, envelope.tenant);
        // An event of the saga's own service may have started it in a shared commit, in this process or another.
        const begins = !this.#inputs.isOwnStart(envelope);
        if (begins || this.peek(id).state.status === 'absent')
          await this.#committer.handle(id, { cause, origin, inbox, toInput, begins });
      } else await this.#handleInput(addressed, event, { cause, origin, inbox });
    }
  }

  async #handleInput(
    { id, input, rivals }: Exclude<Addressed, { start: unknown }>,
    event: ReadEvent,
    handling: Pick<Handling, 'cause' | 'origin' | 'inbox'>,
  ): Promise<void> {
    const { envelope } = event;
    if (await this.#missesDeadline(id, rivals ?? [input], envelope)) return;
    const toInput = (saga: SagaState) =>
      (saga.status === 'absent' ? toEarly(this.definition, rivals ?? [input], event) : undefined) ??
      (rivals ? this.#chooseStep(id, saga, rivals, event) : input);
    await this.#committer.handleMessage(id, { ...handling, toInput, answerTo: envelope.causationid });
  }

  /**
   * Whether an event came after the deadline of the wait that it would end. A wait that tolerates its deadline is ended here
   * first, since the event may count for a later one, unless an event that came in time is still to end it.
   */
  async #missesDeadline(id: string, inputs: SagaInput[], { time }: Envelope): Promise<boolean> {
    const { store, runtime } = this.#options.context;
    const steps = inputs.flatMap((each) => ('step' in each && this.#commands.findStep(each.step)) || []);
    const waits = inputs.some((each) => 'isAnswer' in each) ? [] : steps.filter(hasDeadline);
    const timer = waits.length > 0 ? await findTimer(store, this.definition, id) : undefined;
    const deadline = timer && this.#timers.deadlineOf(timer);
    if (!deadline) return false;
    const missed = deadline.steps.find((step) => waits.includes(step));
    // The sender's clock may be ahead, so an event that is read before the deadline always counts.
    if (!missed || Math.min(Date.parse(time), runtime.clock.now()) <= deadline.at) return false;
    if (!missed.traits?.includes('tolerated') || (await this.#deadlines.hasUnread(id, deadline.at, missed.name)))
      return true;
    await this.handleTimer(timer);
    return false;
  }

  /** Whether a due timer would make a step give up while an answer that came in time may be unread. */
  async mustHoldBack(timer: Timer, outage?: OwnOutage): Promise<boolean> {
    const deadline = this.#timers.deadlineOf(timer, outage);
    return deadline !== undefined && this.#deadlines.mustWait(deadline);
  }

  /**
   * Whether a timer belongs to this kind of saga. A timer without a saga name was set by the hand-written code that a
   * saga with a custom `format` replaces.
   */
  owns({ data }: Timer): boolean {
    const { saga } = asRecord(data) as TimerData;
    return saga === undefined ? this.definition.format !== undefined : saga === this.definition.name;
  }

  /** Handles a due timer. If several replicas do, one succeeds and the others find it replaced. */
  async handleTimer(due: Timer, outage?: OwnOutage): Promise<void> {
    const { id: timerId, data } = due;
    const timer = data as TimerData;
    const { id = timerId, traceparent } = timer;
    const cause = { causationid: `${id}:timeout`, ...(traceparent !== undefined && { traceparent }), ...SYSTEM };
    if (timer.nudge) {
      await this.#family.visitAll(timer.nudge, { ...cause, causationid: timerId });
      return void (await this.#options.context.store.append([], { timers: { clear: [timerId] } }));
    }
    // Only a backup that is older than the retention has the timer of a saga that has expired.
    if (this.peek(id).hasExpired)
      return void (await this.#options.context.store.append([], { timers: { clear: [timerId] } }));
    if (await this.#postpone(id, due)) return;
    // A restore can lose a nudge, so a saga that waits for its family also looks at it whenever its timer is due.
    const kinds = timer.awaited?.map(({ step }) => findStep(this.definition.steps, step)?.kind);
    const hasFamily = kinds?.some((kind) => kind === 'child' || kind === 'parent');
    try {
      if (hasFamily) await this.#family.visit(id, cause);
    } finally {
      // The steps alongside a child time out even if that child cannot be started.
      await this.#committer.handle(id, {
        cause,
        origin: { time: Math.min(due.dueAt, this.#options.context.runtime.clock.now()) },
        timer,
        toInput: (saga) => this.#timers.toInput(id, saga, timer, outage),
      });
    }
  }

  /** Sets a timer again without sending its commands, if those wait in long backlogs. @returns whether it has */
  async #postpone(id: string, due: Timer): Promise<boolean> {
    const { context } = this.#options;
    const later = await postponeResend({ context, commands: this.#commands, settings: this.#options }, due);
    if (!later) return false;
    const { stream, version: expected, state } = await this.#states.loadOne(this.#streamOf(id), true);
    if (!this.#timers.awaitsAll(id, state, due.data as TimerData)) return false;
    // After a conflict the saga has gone on, and has another timer.
    await context.store
      .append([{ stream, expected, events: [] }], { timers: { set: [later] } })
      .catch((error: unknown) => {
        if (!storeErrors.is(error, 'stream-conflict')) throw error;
      });
    return true;
  }

  /**
   * Chooses the one step that an event ends. The saga's stream tells whether the event has ended a step before, since a
   * saga may wait for longer than the inbox remembers.
   */
  async #chooseStep(id: string, saga: SagaState, rivals: StepInput[], event: ReadEvent): Promise<SagaInput> {
    const [loaded] = await this.#options.context.store.load([{ stream: this.#streamOf(id), after: 0 }]);
    const isUsed = loaded?.events.some(({ causationid }) => causationid === event.envelope.id);
    const going = underway(saga);
    if (isUsed || !going) return NO_STEP;
    const meant = rivals.filter(({ step }) => !precedesRound(going, step, causedUntil(event)));
    return chooseStep(meant, saga, (step) => this.#commands.stepOf(step));
  }

  #toStart(data: unknown, tenant: string | undefined, owner?: Owner): { id: string; toInput(): SagaInput } {
    const input = toWritten(this.definition.input.definition, data);
    const id = readStreamId(data, this.definition.id, tenant);
    return { id, toInput: () => ({ type: 'start', input, plan: this.#options.choosePlan(), owner }) };
  }

  #streamOf(id: string): string {
    return `${this.definition.name}-${id}`;
  }
}

function refuseUnknown(saga: string): never {
  throw sagaErrors.error('saga-step-unknown', `this process has no saga ${saga}`);
}

/** Whether the saga has taken an answer already, in the commit that wrote it. */
function isTakenAnswer(addressed: Addressed, { taken }: Envelope & TakenAttribute): boolean {
  return taken === true && 'input' in addressed && 'isAnswer' in addressed.input;
}
