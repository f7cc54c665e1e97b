import type { Log, Message, Position } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Mark } from './checkpoint.ts';

/**
 * Tracks the events that this process's relay is publishing, and the last ones that it published. The comparison of
 * store and log needs them, since the stored checkpoint is some seconds behind.
 */
export class Publications {
  readonly #inFlight = new Set<Message[]>();
  readonly #last = new Map<number, Mark>();
  readonly #onOffsetReused: () => void;

  /** @param onOffsetReused is called if the log gives an offset that is not beyond one that it gave before. */
  constructor(onOffsetReused: () => void) {
    this.#onOffsetReused = onOffsetReused;
  }

  /** The events whose publish has begun, and that the log has not acknowledged yet. */
  get inFlight(): Envelope[] {
    return [...this.#inFlight].flat().map(({ envelope }) => envelope);
  }

  /** The last record that the log has acknowledged in each partition. */
  get marks(): Mark[] {
    return [...this.#last.values()];
  }

  forgetMarks(): void {
    this.#last.clear();
  }

  track(publish: Log['publish']): Log['publish'] {
    return async (topic, messages, options) => {
      this.#inFlight.add(messages);
      const positions = await publish(topic, messages, options).finally(() => this.#inFlight.delete(messages));
      this.#note(messages, positions);
      return positions;
    };
  }

  #note(messages: Message[], positions: Position[]): void {
    const isReused = ({ partition, offset }: Position) => offset <= (this.#last.get(partition)?.offset ?? -1);
    // A reused offset means that the log has lost records. The old positions are kept, since they show which ones.
    if (positions.some(isReused)) return this.#onOffsetReused();
    for (const [at, position] of positions.entries())
      if (!isReused(position)) this.#last.set(position.partition, { ...position, id: messages[at]?.envelope.id ?? '' });
  }
}
