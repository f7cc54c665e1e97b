import type { Envelope } from '@tradewind/messages/envelope.ts';
import { causedUntil, earliestTimeOf, type KeptEvent } from '../../parts/event-times.ts';
import type { KeptStore, StoredWaiting } from '../port.ts';
import { afterVainRetry, keysOf, sharedKeys, storedLaneOf, toMaker, type Maker } from './kept-keys.ts';

const PAGE_SIZE = 200;

/** What a handler has done. It has `missed` if it has sent statements, and none of them has written a row. */
export type Handled = 'inserted' | 'changed' | 'missed' | 'skipped';

export interface Keeping {
  store: KeptStore;
  /** Runs the handler of an event. */
  handle(event: KeptEvent): Promise<Handled>;
  blank(envelope: Envelope): Envelope;
  /** Converts an event to the form in which it may be stored, and back. */
  conceal(envelope: Envelope): Promise<Envelope>;
  reveal(envelope: Envelope): Promise<Envelope>;
}

/**
 * Runs the handlers of one batch. It keeps an event that finds no row to write, and tries that again after an older event has inserted
 * a row. An event never takes effect after a later one of its own lane.
 */
export class KeptEvents {
  readonly #keeping: Keeping;
  /** Those lanes of the batch that may have kept events. */
  readonly #lanes: Set<string>;
  /** No kept event can have been caused after this time. */
  #until: number;
  #makers: Maker[] = [];

  static async open(keeping: Keeping, events: readonly KeptEvent[]): Promise<KeptEvents> {
    return new KeptEvents(keeping, await keeping.store.survey([...new Set(events.map(storedLaneOf))]));
  }

  private constructor(keeping: Keeping, { lanes, until }: { lanes: string[]; until: number }) {
    this.#keeping = keeping;
    this.#lanes = new Set(lanes);
    this.#until = until;
  }

  async handle(event: KeptEvent): Promise<void> {
    const lane = storedLaneOf(event);
    if (this.#lanes.has(lane)) await this.retry();
    const handled = await this.#keeping.handle(event);
    if (handled === 'missed') return this.#keep(event);
    if (handled === 'skipped') return;
    if (this.#lanes.delete(lane)) await this.#keeping.store.dropLane(lane);
    if (handled === 'inserted') this.#noteMaker(event);
  }

  /** Tries those kept events again whose rows may have been made since the last call. */
  async retry(): Promise<void> {
    while (this.#makers.length > 0) {
      const makers = this.#makers.splice(0);
      const since = Math.min(...makers.map((each) => each.since));
      const keys = [...new Set(makers.flatMap((each) => each.keys))];
      let page: StoredWaiting[] = [];
      do {
        page = await this.#keeping.store.find({ keys, since, after: page.at(-1)?.number ?? 0, limit: PAGE_SIZE });
        for (const waiting of page) await this.#retryOne(waiting, sharedKeys(waiting, makers));
      } while (page.length === PAGE_SIZE);
    }
  }

  async #retryOne(waiting: StoredWaiting, shared: number[]): Promise<void> {
    if (shared.length === 0) return;
    const { store } = this.#keeping;
    const event = { ...waiting.event, envelope: await this.#keeping.reveal(waiting.event.envelope) };
    const handled = await this.#keeping.handle(event);
    if (handled === 'missed' || handled === 'skipped') return store.change(afterVainRetry(waiting, shared));
    await store.dropLane(waiting.lane, waiting.number);
    if (handled === 'inserted') this.#noteMaker(event);
  }

  async #keep(event: KeptEvent): Promise<void> {
    const { topic, envelope, at } = event;
    const waiting = { lane: storedLaneOf(event), until: causedUntil(event), keys: this.#keysOf(event), vain: [] };
    await this.#keeping.store.add({
      ...waiting,
      event: { topic, at, envelope: await this.#keeping.conceal(envelope) },
    });
    this.#lanes.add(waiting.lane);
    this.#until = Math.max(this.#until, waiting.until);
  }

  #noteMaker(event: KeptEvent): void {
    if (earliestTimeOf(event) <= this.#until) this.#makers.push(toMaker(event, this.#keysOf(event)));
  }

  #keysOf({ envelope }: KeptEvent): number[] {
    return keysOf(this.#keeping.blank(envelope));
  }
}
