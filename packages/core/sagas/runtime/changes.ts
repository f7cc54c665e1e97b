import { messageFields } from '@tradewind/chassis/log-fields.ts';
import type { Aggregates, VersionedState } from '@tradewind/event-store/aggregates.ts';
import type { AppendEffects, OutgoingTask, StreamWrite } from '@tradewind/event-store/port.ts';
import type { Envelope, Lineage } from '@tradewind/messages/envelope.ts';
import { SYSTEM } from '@tradewind/messages/principal.ts';
import { aboutScoped } from '@tradewind/messages/tenant.ts';
import { joinTimers } from '../../commands/runtime/shared-commits/draft.ts';
import type { Withdrawal } from '../../commands/withdrawal.ts';
import { outcomeChannel } from '../../http/prefer-wait.ts';
import { EventWriter } from '../../parts/own-events.ts';
import type { PartContext } from '../../parts/part.ts';
import type { SagaDefinition, SagaSubject } from '../definition.ts';
import { abandonedSteps } from '../domain/abandoned-steps.ts';
import type { EngineEvent } from '../domain/events.ts';
import type { Origin } from '../domain/inputs.ts';
import { underway, type SagaState } from '../domain/state.ts';
import { transition, type SagaInput, type Transition } from '../domain/transition.ts';
import type { Journal, JournalEntry } from '../journal.ts';
import type { TimerData } from '../timer.ts';
import { announcedBy } from './announcements.ts';
import type { SagaCommands } from './commands.ts';
import type { Move } from './course.ts';
import { nudgesOf, toTimer, type Nudge } from './nudges.ts';
import type { SagaTimers } from './saga-timers.ts';

/** The message or request that led to an input, and its trace. */
export type Cause = Omit<Lineage, 'correlationid'>;

export function causeOf({ id, traceparent }: Envelope): Cause {
  return { causationid: id, ...(traceparent !== undefined && { traceparent }) };
}

/** The writes of one saga transition, or of several in a row. They are committed atomically. */
export interface Change {
  /** The write to the saga's own stream. Without events, it only checks the version that the change was decided on. */
  write: StreamWrite;
  /** The writes to the aggregate that is confirmed or cancelled with the saga, if the change decides the outcome. */
  ofSubject: StreamWrite[];
  tasks: OutgoingTask[];
  timers: AppendEffects['timers'];
  after: VersionedState<SagaState>;
  /** Caches, counts and logs the change, after its commit. */
  committed(): void;
}

export interface ChangeParts {
  definition: SagaDefinition;
  context: Pick<PartContext, 'contract' | 'runtime' | 'wakeup' | 'sharedProcess'>;
  journal: Journal;
  states: Aggregates<SagaState, JournalEntry>;
  commands: SagaCommands;
  timers: SagaTimers;
  subject: SagaSubject | undefined;
  /** Reports a transition and its events in metrics and traces, after their commit. */
  count(events: EngineEvent[], move: Move): void;
  /** Is called after the commit of a nudge, so that its receivers need not wait for the next poll. */
  onNudged(): void;
}

interface Occasion {
  id: string;
  cause: Cause;
  origin?: Origin | undefined;
  /** Data of the timer that is due, if that is the input. */
  timer?: TimerData | undefined;
  /** Whether to load the saga's aggregate (`SagaSubject`) from the store instead of the cache. */
  fresh: boolean;
}

/** Turns the transitions of one kind of saga into what the store must write. It writes nothing itself. */
export class SagaChanges {
  readonly #parts: ChangeParts;

  constructor(parts: ChangeParts) {
    this.#parts = parts;
  }

  /** Gives a promise only if it must load the saga's aggregate. */
  prepare(input: SagaInput, before: VersionedState<SagaState>, occasion: Occasion): Change | Promise<Change> {
    const { context, commands, subject: ofSubject } = this.#parts;
    const { id } = occasion;
    const rules = { ...commands.rulesOf(id, context.runtime.clock.now()), origin: occasion.origin };
    const proposed = transition(input, before.state, rules);
    // The saga's aggregate is loaded only for a transition that confirms or cancels it.
    if (!proposed.conclusion || !ofSubject)
      return this.#toChange(input, before, occasion, { decided: proposed, subject: undefined });
    return Promise.resolve(ofSubject.load(id, occasion.fresh)).then((subject) => {
      const { cancelledFor } = subject ?? {};
      const decided =
        cancelledFor === undefined ? proposed : transition(input, before.state, { ...rules, cancelledFor });
      return this.#toChange(input, before, occasion, { decided, subject });
    });
  }

  #toChange(
    input: SagaInput,
    before: VersionedState<SagaState>,
    occasion: Occasion,
    {
      decided,
      subject,
    }: { decided: ReturnType<typeof transition>; subject: Awaited<ReturnType<SagaSubject['load']>> | undefined },
  ): Change {
    const { definition, context, states, commands, timers, count, onNudged } = this.#parts;
    const { id, cause } = occasion;
    const result = commands.sentData.note(before.state, decided);
    const lineage = { ...cause, ...aboutScoped(id) };
    const writer = new EventWriter(context, id, lineage);
    const entries = this.#entriesOf(id, before.state, result);
    const events = entries.map(({ message, event }) => writer.message(message, event.data));
    const concluded = result.conclusion && subject?.conclude(result.conclusion, lineage);
    const mended = input.type === 'mend' ? underway(before.state) : undefined;
    const withdrawals = mended ? commands.withdrawalsFor(id, mended, result.events, writer) : [];
    const cancellations = this.#cancellationsOf(input, before.state, result, { id, writer });
    const asked = [...withdrawals, ...cancellations, ...this.#commandsOf(result, lineage)];
    const after = states.evolve(before, entries);
    const nudges = nudgesOf({ definition, commands, id, before: before.state, result });
    return {
      write: { stream: before.stream, expected: before.version, events, unawaited: countUnawaited(result, occasion) },
      ofSubject: concluded ? [concluded.write] : [],
      tasks: concluded ? [...asked, ...concluded.tasks] : asked,
      timers: this.#timersOf(result, nudges, before, occasion),
      after,
      committed: () => {
        states.cacheCommitted(before, after);
        concluded?.committed();
        this.#handOver(cancellations);
        if (nudges.length > 0) onNudged();
        const answered = timers.learn(id, input, before.state, result);
        count(result.events, {
          id,
          before: before.state,
          after: result.after,
          answered,
          traceparent: cause.traceparent,
        });
        if (result.conclusion) context.wakeup?.wake(outcomeChannel(context.contract.service, before.stream));
        this.#reportFailure(result, occasion);
      },
    };
  }

  #cancellationsOf(
    input: SagaInput,
    before: SagaState,
    result: Transition,
    { id, writer }: { id: string; writer: EventWriter },
  ): OutgoingTask[] {
    const { commands, context } = this.#parts;
    const [saga, steps] = [underway(before), abandonedSteps(input, before, result)];
    return saga && steps.length > 0
      ? commands.cancellationsFor(id, saga, steps, { writer, at: context.runtime.clock.now() })
      : [];
  }

  /** Gives committed notices to their receivers in this process at once. If that fails, they still come by their queues. */
  #handOver(notices: OutgoingTask[]): void {
    const takers = this.#parts.context.sharedProcess?.noticeTakers;
    for (const { routingKey, envelope } of notices)
      void takers
        ?.get(routingKey)?.(envelope.data as Withdrawal)
        .catch(() => undefined);
  }

  #timersOf(
    result: Transition,
    nudges: Nudge[],
    before: VersionedState<SagaState>,
    { id, cause: { traceparent }, timer }: Occasion,
  ) {
    const { timers, context } = this.#parts;
    const own = timers.effectsOf(result, { id, traceparent, before: timer });
    if (nudges.length === 0) return own;
    const stamp = { now: context.runtime.clock.now(), traceparent };
    const set = nudges.map((nudge, at) => toTimer(nudge, `${before.stream}/${before.version}.${at}`, stamp));
    return { ...own, set: [...(own?.set ?? []), ...set] };
  }

  /**
   * Builds the commands of a transition. Their principal is `system` even if a user's request caused the transition,
   * since the saga chose to send them.
   */
  #commandsOf({ after, asked }: Transition, { correlationid, causationid, traceparent }: Lineage): OutgoingTask[] {
    if (!('pending' in after) || asked.length === 0) return [];
    const lineage = {
      causationid,
      ...(traceparent !== undefined && { traceparent }),
      ...aboutScoped(correlationid),
      ...SYSTEM,
    };
    const writer = new EventWriter(this.#parts.context, correlationid, lineage);
    return this.#parts.commands.tasksFor(correlationid, after, asked, writer);
  }

  #entriesOf(id: string, before: SagaState, result: Transition): JournalEntry[] {
    const { definition, journal, commands } = this.#parts;
    const announced = announcedBy(definition, before, result, () => commands.inputIn(result.after));
    const entries: JournalEntry[] = [];
    for (const event of result.events) entries.push(...journal.write(event, id));
    for (const event of announced) entries.push(journal.ofContract(event));
    return entries;
  }

  #reportFailure({ after, timer }: Transition, { id, cause: { traceparent } }: Occasion): void {
    if (after.status !== 'compensation-failed' || timer !== 'remind') return;
    const { step, detail } = after;
    this.#parts.context.runtime.logger.error(
      {
        code: 'compensation-failed',
        [this.#parts.definition.id]: id,
        step,
        detail,
        ...messageFields({ traceparent, correlationid: id }),
      },
      'a compensation failed: look into it, then resume the saga',
    );
  }
}

/** Counts the events that only record a finished step. A caller may wait to read a request's write, or the saga's outcome. */
function countUnawaited({ events, conclusion }: Transition, { origin }: Occasion): number {
  return origin && !conclusion ? events.filter(({ type }) => type === 'SagaStepDone').length : 0;
}

/** Merges two changes into one. `next` was decided on the state that `first` leaves. */
export function joinChanges(first: Change, next: Change): Change {
  return {
    write: { ...first.write, events: [...first.write.events, ...next.write.events] },
    ofSubject: [...first.ofSubject, ...next.ofSubject],
    tasks: [...first.tasks, ...next.tasks],
    timers: joinTimers(first.timers, next.timers),
    after: next.after,
    committed() {
      first.committed();
      next.committed();
    },
  };
}
