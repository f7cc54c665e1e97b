import { isDeepStrictEqual } from 'node:util';
import { CommandAnswered } from '@tradewind/core/commands/engine-events.ts';
import { baseOf, names } from '@tradewind/core/sagas/domain/instance.ts';
import { openRequestsOf } from '@tradewind/core/sagas/domain/replies.ts';
import {
  cancellationOf,
  isPastCutoff,
  itemKeyOf,
  outcomeOf,
  stepsAt,
  underway,
  type SagaState,
} from '@tradewind/core/sagas/domain/state.ts';
import { answersTo, eventsReadBy } from '@tradewind/core/sagas/needs.ts';
import { replyStepsOf } from '@tradewind/core/sagas/reply-step.ts';
import { hasKey } from '@tradewind/core/sagas/runtime/inputs.ts';
import type { Saga } from '@tradewind/core/sagas/saga.ts';
import type { CommandType, DataOf, EventType, Named } from '@tradewind/messages/contract.ts';
import { toMilliseconds, type Duration } from '@tradewind/messages/duration.ts';
import { apply, beginRun, deliver, pass, reply, start, type SagaRun, type SentCommand } from './saga-run.ts';
import { show, showValue, Story } from './story.ts';

/** A saga's status, as its `GET` route reports it. */
export type SagaStatus = 'absent' | 'running' | 'completing' | 'compensating' | 'compensation-failed' | 'ended';

/** Names the step that is meant. It is needed only if several steps have commands or answers of the same name. */
interface WhichStep {
  step?: string;
  /** The key of a list's item. Default: the waiting item whose command has the same values as the answer. */
  item?: string;
}

interface Moment {
  run: SagaRun;
  /** The saga before the last `when`. */
  before: SagaRun;
  story: Story;
}

const MAX_SHOWN = 8;

/** A given-when-then test of one saga. Scenarios are immutable, so several tests can continue from one. */
export class SagaScenario<Input = unknown> {
  readonly #moment: Moment;

  private constructor(moment: Moment) {
    this.#moment = moment;
  }

  static of({ name, definition }: Saga): SagaScenario {
    const run = beginRun(definition);
    return new SagaScenario({ run, before: run, story: new Story(`the saga ${name}`) });
  }

  /** Starts the saga, as a request to its route would. */
  whenStarted(input: Input): SagaScenario<Input> {
    const { run, story } = this.#moment;
    if (run.started) story.fail('has started already');
    const { data } = story.parse({ type: 'its input', data: input }, run.definition.input.definition);
    return this.#next(`it starts with ${showValue(data)}`, start(run, data));
  }

  /** Delivers an event to the saga: the answer to a command, or an event for `waitFor`, `startOn` or `cancelOn`. */
  when(event: Named, which: WhichStep = {}): SagaScenario<Input> {
    const { run, story } = this.#moment;
    const isNamed = ({ type }: EventType) => type === event.type;
    const cause = this.#findSent(event.type, { ...which, data: event.data }, ({ step }) =>
      answersTo(step).some(isNamed),
    );
    const known = (cause ? answersTo(cause.step) : uncausedEvents(run, which.step)).find(isNamed);
    if (!known) {
      const why = eventsReadBy(run.definition).some(isNamed) ? 'has sent no command whose answer is' : 'does not read';
      return story.with('when', [show(event)]).fail(`${why} ${event.type}`);
    }
    const { data } = story.parse(event, known.definition);
    const byId = cause?.step.key === undefined ? cause : undefined;
    return this.#next(show({ type: event.type, data }), deliver(run, known, data, byId));
  }

  /** Gives the saga a person's reply. The test fails if the reply would not count. `from` names the user who gives it. */
  whenReplied(event: Named, which: WhichStep & { from?: string } = {}): SagaScenario<Input> {
    const run = this.#started();
    const { story } = this.#moment;
    const steps = replyStepsOf(run.definition, event);
    const known = steps.flatMap(answersTo).find(({ type }) => type === event.type);
    const request = openRequestsOf(run.state, steps, run.now).find(
      ({ instance, from }) => isMeant(run, instance, which) && (from === undefined || from === (which.from ?? from)),
    );
    if (!known || !request) return story.with('when', [show(event)]).fail(`does not wait for this reply`);
    const { data } = story.parse(event, known.definition);
    return this.#next(show({ type: event.type, data }), reply(run, request.instance, known, data));
  }

  /** Tells the saga that the handler of a command threw a `Refusal`. */
  whenRefused(
    command: CommandType,
    { detail = 'refused', ...which }: WhichStep & { detail?: string } = {},
  ): SagaScenario<Input> {
    return this.#answer(command, which, { outcome: 'rejected', detail }, 'is refused');
  }

  /** Tells the saga that the handler of a command produced no event, or that a compensation found nothing to undo. */
  whenNothingToDo(command: CommandType, which: WhichStep = {}): SagaScenario<Input> {
    return this.#answer(command, which, { outcome: 'done' }, 'has nothing to do');
  }

  /** Tells the saga that a child has done its steps, or was cancelled for a reason and has undone them. */
  whenChildEnds(
    step: string,
    { cancelledFor: reason, item }: { cancelledFor?: string; item?: string } = {},
  ): SagaScenario<Input> {
    const run = this.#started();
    const isChild = (each: string) => run.definition.steps.get(baseOf(each))?.kind === 'child';
    const instance = stepsAt(run.state).find(
      (each) => isChild(each) && isMeant(run, each, { step, ...(item && { item }) }),
    );
    if (!instance) return this.#moment.story.fail(`does not wait for the child ${step}`);
    if (reason === undefined) return this.#next(`${step} is done`, apply(run, { type: 'done', step: instance }));
    const rejected = { type: 'rejected', step: instance, detail: reason, tolerable: { reason } } as const;
    return this.#next(`${step} is cancelled for ${reason}`, apply(run, rejected));
  }

  /** Advances the time without delivering any answer to the saga. */
  whenTimePasses(duration: Duration): SagaScenario<Input> {
    return this.#next(`${duration} pass`, pass(this.#started(), toMilliseconds(duration, 'the time that passes')));
  }

  /** Cancels the saga, as a request to its `cancel` route would. A request that the route would refuse changes nothing. */
  whenCancelled(): SagaScenario<Input> {
    const run = this.#started();
    const after = isPastCutoff(run.state) ? run : apply(run, { type: 'cancel', reason: 'requested' });
    return this.#next('it is told to cancel', after);
  }

  /** Retries a failed compensation, as a person would by the saga's resume route. */
  whenResumed(): SagaScenario<Input> {
    return this.#next('an operator resumes it', apply(this.#started(), { type: 'resume', by: 'test' }));
  }

  /** Asserts that the last `when` made the saga send exactly these commands. Without arguments: none. */
  thenSent(...expected: Named[]): this {
    const { run, before, story } = this.#moment;
    story.expectMessages('sent other commands', expected, run.sent.slice(before.sent.length));
    return this;
  }

  /**
   * Asserts that the last `when` made the saga publish exactly these events, by `started`, `confirmed` or `cancelled`.
   */
  thenPublished(...expected: Named[]): this {
    const { run, before, story } = this.#moment;
    story.expectMessages('published other events', expected, run.published.slice(before.published.length));
    return this;
  }

  /** Asserts that the saga is confirmed. Steps after `confirm()` may still run. */
  thenConfirmed(): this {
    return this.#expect(outcomeOf(this.#moment.run.state) === 'confirmed', 'is not confirmed', 'confirmed');
  }

  /** Asserts that the saga is cancelled, for this reason if one is given. Compensations may still run. */
  thenCancelled(reason?: string): this {
    const actual = cancellationOf(this.#moment.run.state)?.reason;
    const expected = reason === undefined ? 'cancelled' : `cancelled for ${reason}`;
    if (actual === undefined) return this.#expect(false, 'is not cancelled', expected);
    return this.#expect((reason ?? actual) === actual, 'is cancelled for another reason', expected);
  }

  thenStatus(status: SagaStatus): this {
    return this.#expect(this.#moment.run.state.status === status, 'has another status', status);
  }

  /** Asserts that the saga waits for exactly the steps with these names, in any order. */
  thenWaitsFor(...steps: string[]): this {
    const isSame = [...new Set(stepsAt(this.#moment.run.state).map(baseOf))].sort().join() === [...steps].sort().join();
    return this.#expect(isSame, 'waits for other steps', `waiting for ${steps.join(' and ') || 'nothing'}`);
  }

  /** Asserts that the saga waits for the replies of exactly these users, in any order. */
  thenAsks(...users: string[]): this {
    const { run, story } = this.#moment;
    const asked = openRequestsOf(run.state, replyStepsOf(run.definition), run.now).flatMap(({ from }) => from ?? []);
    return isDeepStrictEqual(asked.toSorted(), users.toSorted()) ? this : story.mismatch('asks others', users, asked);
  }

  #expect(holds: boolean, fault: string, expected: string): this {
    const { run, story } = this.#moment;
    return holds ? this : story.mismatch(fault, [expected], [describe(run.state)]);
  }

  #started(): SagaRun {
    const { run, story } = this.#moment;
    return run.started ? run : story.fail('has not started: call whenStarted(…) first');
  }

  #answer(command: CommandType, which: WhichStep, answer: DataOf<typeof CommandAnswered>, says: string) {
    const { run, story } = this.#moment;
    const cause = this.#findSent(command.type, which, ({ step }) => step.send === command);
    if (!cause) return story.fail(`has not sent ${command.type}`);
    return this.#next(`${command.type} ${says}`, deliver(run, CommandAnswered, answer, cause));
  }

  /**
   * Finds the sent command that an answer belongs to: the one that the saga waits for, or else the last one that fits,
   * in which case the answer is a late one.
   */
  #findSent(
    name: string,
    which: WhichStep & { data?: unknown },
    fits: (sent: SentCommand) => boolean,
  ): SentCommand | undefined {
    const { run, story } = this.#moment;
    const candidates = run.sent.filter((each) => fits(each) && isMeant(run, each.instance, which));
    const awaited = stepsAt(run.state).filter((each) => candidates.some((sent) => sent.instance === each));
    const steps = [...new Set(awaited.map(baseOf))];
    if (steps.length > 1) story.fail(`waits for ${name} in ${steps.join(' and ')}: add { step: '${steps[0]}' }`);
    const sent = awaited.flatMap((instance) => candidates.findLast((each) => each.instance === instance) ?? []);
    if (sent.length < 2) return sent[0] ?? candidates.at(-1);
    const agreeing = sent.find(({ data }) => agrees(data, which.data));
    return agreeing ?? story.fail(`waits for several items, of which none fits this ${name}: add { item: KEY }`);
  }

  #next(happened: string, run: SagaRun): SagaScenario<Input> {
    const { run: before, story } = this.#moment;
    const effects = [
      ...run.published.slice(before.published.length).map((event) => `  publishes ${show(event)}`),
      ...run.sent.slice(before.sent.length).map((command) => `  sends ${show(command)}`),
    ];
    const more = effects.length > MAX_SHOWN ? [`  and ${effects.length - MAX_SHOWN} more`] : [];
    return new SagaScenario({
      run,
      before,
      story: story.with('when', [happened, ...effects.slice(0, MAX_SHOWN), ...more]),
    });
  }
}

function isMeant({ state }: SagaRun, instance: string, { step = instance, item }: WhichStep): boolean {
  const going = underway(state);
  return names(step, instance) && (item === undefined || (going && itemKeyOf(going, instance)) === item);
}

/** Whether a command and an answer have the same values in the fields that both have. */
function agrees(command: unknown, answer: unknown): boolean {
  const sent = new Map(Object.entries(command ?? {}));
  return Object.entries(answer ?? {}).every(
    ([field, value]) => !sent.has(field) || isDeepStrictEqual(sent.get(field), value),
  );
}

/**
 * Lists the events that can reach a saga without being the answer to one of its commands. Two contracts may have events of one
 * name, so the likeliest come first: those of the named step, then those that the saga waits for, and those of retired steps last.
 */
function uncausedEvents(
  { definition: { steps, triggers, plan }, state }: SagaRun,
  meant: string | undefined,
): EventType[] {
  const keyed = [...steps.values()].filter(hasKey);
  const awaited = stepsAt(state).map(baseOf);
  const planned = plan.steps.flat();
  return [
    ...keyed.filter(({ name }) => name === meant).flatMap(answersTo),
    ...keyed.filter(({ name }) => awaited.includes(name)).flatMap(answersTo),
    ...keyed.filter(({ name }) => planned.includes(name)).flatMap(answersTo),
    ...triggers.map(({ event }) => event),
    ...keyed.flatMap(answersTo),
  ];
}

function describe(state: SagaState): string {
  const { reason, detail } = cancellationOf(state) ?? {};
  const steps = stepsAt(state);
  const outcome = reason === undefined ? outcomeOf(state) : `cancelled for ${reason}${detail ? ` (${detail})` : ''}`;
  return [state.status, outcome, steps.length > 0 && `waiting for ${steps.join(' and ')}`].filter(Boolean).join(', ');
}
