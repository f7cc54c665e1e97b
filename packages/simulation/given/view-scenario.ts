import type { View } from '@tradewind/core/views/declared-view.ts';
import type { Step } from '@tradewind/core/views/fold/step.ts';
import { encode } from '@tradewind/messages/codec.ts';
import type { Contract, Named } from '@tradewind/messages/contract.ts';
import { show, Story } from './story.ts';
import { BEGINNING } from './time.ts';

const ATTRIBUTES = { id: 'test', source: 'test', partitionkey: 'test', correlationid: 'test', causationid: 'test' };

/** A given-when-then test of one view. Scenarios are immutable, so several tests can continue from one. */
export class ViewScenario<Row = unknown> {
  readonly #view: View;
  readonly #story: Story;
  /** The view's rows as JSON, by key. */
  readonly #rows: ReadonlyMap<string, string | undefined>;

  private constructor(view: View, story: Story, rows: ReadonlyMap<string, string | undefined>) {
    this.#view = view;
    this.#story = story;
    this.#rows = rows;
  }

  static of(view: View): ViewScenario {
    return new ViewScenario(view, new Story(`the view ${view.name}`), new Map());
  }

  /**
   * Applies an event to the view, or skips it as the view would.
   * @param from the event's contract, if two have an event of that name.
   */
  when(event: Named, { from }: { from?: Contract } = {}): ViewScenario<Row> {
    const { fold } = this.#view;
    const known = this.#story.findEvent(fold.events, event, from);
    if (!known) return new ViewScenario(this.#view, this.#story.with('skipped', [show(event)]), this.#rows);
    const parsed = this.#story.parse(event, known.definition);
    const step = fold.stepOf({
      ...encode(known.definition, parsed.data, { ...ATTRIBUTES, now: BEGINNING }),
      subject: 'test',
    });
    const rows = step ? new Map(this.#rows).set(step.key, this.#rowAfter(step)) : this.#rows;
    return new ViewScenario(this.#view, this.#story.with('when', [show(parsed)]), rows);
  }

  /** In a view that appends, a handler gets no row, and the newest entry of a key stands for its row. */
  #rowAfter(step: Step): string | undefined {
    const before = this.#rows.get(step.key);
    return this.#view.fold.appendsTo === undefined ? step.apply(before) : (step.apply(undefined) ?? before);
  }

  /** Asserts that the row with this key equals `expected`. `undefined` asserts that there is no such row. */
  thenRow(key: string | number, expected: Row | undefined): this {
    const read = (json: string | undefined): unknown => (json === undefined ? undefined : JSON.parse(json));
    const actual = read(this.#rows.get(String(key)));
    this.#story.expectValue(`has another row for ${key}`, 'row', read(JSON.stringify(expected)), actual);
    return this;
  }
}
