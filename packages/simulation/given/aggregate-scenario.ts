import type { Aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { checkEvents, eventTypeOf } from '@tradewind/core/parts/own-events.ts';
import { readStreamId } from '@tradewind/core/parts/stream-id.ts';
import { checkFoldable, foldOf } from '@tradewind/core/state/fold.ts';
import { isolate } from '@tradewind/core/state/isolation.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import { fold, Refusal } from '@tradewind/messages/decider.ts';
import { show, showValue, Story } from './story.ts';
import { BEGINNING } from './time.ts';

interface Moment {
  aggregate: Aggregate;
  story: Story;
  state: unknown;
  /** The aggregate id that the scenario's messages have used so far. */
  id?: string | undefined;
  /** The events or the refusal that the last command produced. */
  outcome?: Named[] | Refusal;
}

/** A given-when-then test of one aggregate. Scenarios are immutable, so several tests can continue from one. */
export class AggregateScenario<Command extends Named = Named, Event extends Named = Named, State = unknown> {
  readonly #moment: Moment;

  private constructor(moment: Moment) {
    this.#moment = moment;
  }

  static after(aggregate: Aggregate, history: readonly Named[]): AggregateScenario {
    const { name, contract, rules } = aggregate;
    const empty = new Story(`the aggregate ${name}`);
    const events = history.map((event) => {
      const known =
        contract.events[event.type] ?? empty.fail(`was given ${event.type}, no event of ${contract.service}`);
      return empty.parse(event, known.definition);
    });
    const story = empty.with('given', events.length > 0 ? events.map(show) : ['no events']);
    const state = checkFoldable(() => fold(foldOf(rules), events));
    return new AggregateScenario(events.reduce(withIdOf, { aggregate, story, state }));
  }

  /** The state after all events so far. */
  get state(): State {
    return isolate(this.#moment.state) as State;
  }

  /**
   * Decides a command, and applies its events.
   * @param now the time that `decide` gets: epoch milliseconds, or RFC 3339.
   */
  when(given: Command, { now = BEGINNING }: { now?: number | string } = {}): AggregateScenario<Command, Event, State> {
    const { aggregate, story: before, state } = this.#moment;
    const known = aggregate.commands.find(({ type }) => type === given.type);
    const command = before.parse(given, known?.definition ?? before.fail(`does not decide ${given.type}`));
    const moment = withIdOf({ ...this.#moment, story: before.with('when', [show(command)]) }, command);
    const instant = new Date(now).getTime();
    if (Number.isNaN(instant)) moment.story.fail(`got ${showValue(now)} as now, which is no time`);
    const outcome = decide(moment, command, instant);
    if (outcome instanceof Refusal) return new AggregateScenario({ ...moment, outcome });
    const after = checkFoldable(() => fold(foldOf(aggregate.rules), outcome, state));
    return new AggregateScenario({ ...moment, outcome, state: after });
  }

  /**
   * Asserts that the last command produced exactly these events. Without arguments: that it succeeded with no event.
   */
  thenEvents(...expected: Event[]): this {
    const { story, aggregate } = this.#moment;
    const outcome = this.#outcome();
    if (outcome instanceof Refusal) return story.mismatch('refused the command', expected.map(show), describe(outcome));
    const actual = outcome.map((event) => ({
      ...event,
      definition: eventTypeOf(aggregate.contract, event).definition,
    }));
    story.expectMessages('decided on other events', expected, actual);
    return this;
  }

  /** Asserts that the last command was refused, with this code if one is given. */
  thenRefused(code?: string): this {
    const outcome = this.#outcome();
    if (outcome instanceof Refusal && (code === undefined || code === outcome.code)) return this;
    const fault = outcome instanceof Refusal ? 'refused with another code' : 'did not refuse the command';
    return this.#moment.story.mismatch(
      fault,
      [code === undefined ? 'a refusal' : `the refusal ${code}`],
      describe(outcome),
    );
  }

  /** Asserts that the aggregate has exactly this state. */
  thenState(expected: State): this {
    const { story, state } = this.#moment;
    story.expectValue('has another state', 'state', expected, state);
    return this;
  }

  #outcome(): Named[] | Refusal {
    return this.#moment.outcome ?? this.#moment.story.fail('has had no command yet: call when(…) first');
  }
}

function decide({ aggregate: { contract, rules }, state }: Moment, { type, data }: Named, now: number) {
  try {
    readStreamId(data, rules.id);
    return checkEvents(contract, rules.decide[type]?.(data, isolate(state), { now }));
  } catch (error) {
    if (error instanceof Refusal) return error;
    throw error;
  }
}

/**
 * Checks that all messages of a scenario have the same id. In a running service, another id would reach another
 * aggregate.
 */
function withIdOf(moment: Moment, { data }: Named): Moment {
  const { id: field } = moment.aggregate.rules;
  const id = asRecord(data)[field];
  if (typeof id !== 'string') return moment;
  if (moment.id !== undefined && moment.id !== id)
    moment.story.fail(`has the ${field} ${showValue(moment.id)}, so ${showValue(id)} needs a scenario of its own`);
  return { ...moment, id };
}

function describe(outcome: Named[] | Refusal): string[] {
  return outcome instanceof Refusal ? [`the refusal ${outcome.code}: ${outcome.message}`] : outcome.map(show);
}
