import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { KeptStore, StoredWaiting } from '../port.ts';
import {
  afterVainRetry,
  keysOf,
  sharedKeys,
  storedLaneOf,
  timeOf,
  toMaker,
  type Maker,
  type TopicEvent,
} from './kept-keys.ts';

/** What a handler has done. It has `missed` if it has sent statements, and none of them has written a row. */
export type Handled = 'inserted' | 'changed' | 'missed' | 'skipped';

export interface Keeping {
  store: KeptStore;
  /** Runs the handler of an event. */
  handle(event: TopicEvent): Promise<Handled>;
  blank(envelope: Envelope): Envelope;
  /** Converts an event to the form in which it may be stored, and back. */
  conceal(envelope: Envelope): Promise<Envelope>;
  reveal(envelope: Envelope): Promise<Envelope>;
}

/**
 * Runs the handlers of one batch. It keeps an event that finds no row to write, and tries that again after an older event has inserted
 * a row. A later event of its own lane may have written the rows that their common values name, so those no longer lead to a retry.
 */
export class KeptEvents {
  readonly #keeping: Keeping;
  /** Those lanes of the batch that may have kept events. */
  readonly #lanes: Set<string>;
  /** No kept event can have been caused after this time. */
  #until: number;

  static async open(keeping: Keeping, events: readonly TopicEvent[]): Promise<KeptEvents> {
    return new KeptEvents(keeping, await keeping.store.survey([...new Set(events.map(storedLaneOf))]));
  }

  private constructor(keeping: Keeping, { lanes, until }: { lanes: string[]; until: number }) {
    this.#keeping = keeping;
    this.#lanes = new Set(lanes);
    this.#until = until;
  }

  async handle(event: TopicEvent): Promise<void> {
    const handled = await this.#keeping.handle(event);
    if (handled === 'missed') await this.#keep(event);
    else if (handled !== 'skipped') await this.#afterWrite(event, handled);
  }

  /** @param number is given for an event that was kept. */
  async #afterWrite(event: TopicEvent, handled: Handled, number?: number): Promise<void> {
    const lane = storedLaneOf(event);
    if (number !== undefined || this.#lanes.has(lane))
      await this.#keeping.store.supersede(lane, this.#keysOf(event), number);
    // The retries precede the next event, whose rows may be newer than they are.
    if (handled === 'inserted' && timeOf(event) <= this.#until) await this.#retry(toMaker(event, this.#keysOf(event)));
  }

  async #retry(maker: Maker): Promise<void> {
    const { keys, since } = maker;
    for (let after = 0; ;) {
      // A retry may change the other kept events, so each is read when its turn has come.
      const waiting = await this.#keeping.store.findNext({ keys, since, after });
      if (!waiting) return;
      await this.#retryOne(waiting, sharedKeys(waiting, maker));
      after = waiting.number;
    }
  }

  async #retryOne(waiting: StoredWaiting, shared: number[]): Promise<void> {
    if (shared.length === 0) return;
    const event = { ...waiting.event, envelope: await this.#keeping.reveal(waiting.event.envelope) };
    const handled = await this.#keeping.handle(event);
    if (handled === 'missed' || handled === 'skipped')
      await this.#keeping.store.change(afterVainRetry(waiting, shared));
    else await this.#afterWrite(event, handled, waiting.number);
  }

  async #keep(event: TopicEvent): Promise<void> {
    const { topic, envelope } = event;
    const waiting = { lane: storedLaneOf(event), until: timeOf(event), keys: this.#keysOf(event), vain: [] };
    await this.#keeping.store.add({
      ...waiting,
      event: { topic, envelope: await this.#keeping.conceal(envelope) },
    });
    this.#lanes.add(waiting.lane);
    this.#until = Math.max(this.#until, waiting.until);
  }

  #keysOf({ envelope }: TopicEvent): number[] {
    return keysOf(this.#keeping.blank(envelope));
  }
}
