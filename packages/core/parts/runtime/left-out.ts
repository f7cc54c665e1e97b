import { storeErrors } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { PartContext } from '../part.ts';

/** A younger event is being read for the first time, unless it is older than the process. */
const READ_AGAIN_AFTER_MS = 10_000;

/**
 * Remembers the events that the user's code has left out, as inbox rows. A recovery makes a consumer read events again,
 * and the code of a later release must not decide on them anew.
 */
export class LeftOutEvents {
  readonly #context: Pick<PartContext, 'store' | 'runtime'>;
  readonly #consumer: string;
  readonly #startedAt: number;

  constructor(context: Pick<PartContext, 'store' | 'runtime'>, group: string) {
    this.#context = context;
    this.#consumer = `${group}/left-out`;
    this.#startedAt = context.runtime.clock.now();
  }

  async add({ id: messageId }: Envelope): Promise<void> {
    await this.#context.store.append([], { inbox: { consumer: this.#consumer, messageId } }).catch((error: unknown) => {
      if (!storeErrors.is(error, 'already-handled')) throw error;
    });
  }

  /** Whether an event is old enough to have been read before. */
  mayHave({ time }: Envelope): boolean {
    return Date.parse(time) <= Math.max(this.#startedAt, this.#context.runtime.clock.now() - READ_AGAIN_AFTER_MS);
  }

  /** Returns those of these events that were not left out. */
  async without(events: Envelope[]): Promise<Envelope[]> {
    const ids = events.map(({ id }) => id);
    const found = new Set(ids.length > 0 ? await this.#context.store.findHandled?.(this.#consumer, ids) : []);
    return events.filter(({ id }) => !found.has(id));
  }

  async has(event: Envelope): Promise<boolean> {
    return (await this.without([event])).length === 0;
  }
}
