import type { Part } from '@tradewind/core/parts/part.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { Refusal } from '@tradewind/messages/decider.ts';
import { show, type DefinedMessage, type Story } from '@tradewind/simulation/given/story.ts';

interface Happened {
  events?: readonly Named[];
  sent?: readonly DefinedMessage[];
  started?: readonly unknown[];
  ticks?: readonly string[];
  refusal?: Refusal;
  use?<Value>(part: Part<Value>): Value;
}

/** What a worker, a reaction or a schedule has done in a test. Each `then…` checks at once. */
export class Effects {
  readonly #story: Story;
  readonly #happened: Happened;

  constructor(story: Story, happened: Happened) {
    this.#story = story;
    this.#happened = happened;
  }

  /** Returns what the code has got from `use`, such as a port's simulated adapter with all that it has recorded. */
  use<Value>(part: Part<Value>): Value {
    return this.#happened.use ? this.#happened.use(part) : this.#story.fail('uses no parts');
  }

  /** Asserts that it has returned exactly these events. Without arguments: none. */
  thenEvents(...expected: Named[]): this {
    this.#checkNotRefused(expected);
    const plain = (all: readonly Named[]) => all.map(({ type, data }) => ({ type, data }));
    this.#story.expectValue('returned other events', 'events', plain(expected), plain(this.#happened.events ?? []));
    return this;
  }

  /** Asserts that it has sent exactly these commands. A worker sends the command that it returns for an aggregate. */
  thenSent(...expected: Named[]): this {
    this.#checkNotRefused(expected);
    this.#story.expectMessages('sent other commands', expected, this.#happened.sent ?? []);
    return this;
  }

  /** Asserts that it has thrown a `Refusal`, with this code if one is given. */
  thenRefused(code?: string): this {
    const actual = this.#happened.refusal?.code;
    if (actual === undefined) return this.#story.fail('did not refuse');
    if ((code ?? actual) !== actual) this.#story.mismatch('refused with another code', [String(code)], [actual]);
    return this;
  }

  /** Asserts that a schedule has ticked at exactly these times. */
  thenTicked(...times: string[]): this {
    const expected = times.map((time) => new Date(time).toISOString());
    this.#story.expectValue('ticked at other times', 'ticks', expected, this.#happened.ticks ?? []);
    return this;
  }

  /** The inputs of the sagas that a schedule has started. */
  get started(): readonly unknown[] {
    return this.#happened.started ?? [];
  }

  /** The commands that were sent, for a test that compares only some of their fields. */
  get sent(): Named[] {
    return (this.#happened.sent ?? []).map(({ type, data }) => ({ type, data }));
  }

  #checkNotRefused(expected: Named[]): void {
    const { refusal } = this.#happened;
    if (refusal)
      this.#story.mismatch('refused', expected.map(show), [`the refusal ${refusal.code}: ${refusal.message}`]);
  }
}
