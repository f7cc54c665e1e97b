import type { Channel, ConsumeMessage } from 'amqplib';

/**
 * Settles the deliveries of one channel. Acknowledgements of one event loop turn are sent as one multiple-ack, as far
 * as no earlier delivery is outstanding. That saves writes, since a quorum queue logs each ack frame.
 */
export class AckBatcher {
  readonly #channel: Pick<Channel, 'ack' | 'nack'>;
  /** All deliveries up to this tag are settled. */
  #through = 0;
  /** The tags above `#through` whose deliveries were settled singly, out of order. */
  readonly #settled = new Set<number>();
  readonly #pending = new Map<number, ConsumeMessage>();
  #isOpen = true;
  #soon = false;

  constructor(channel: Pick<Channel, 'ack' | 'nack'>) {
    this.#channel = channel;
  }

  /** Whether the server still holds the deliveries for this client. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  ack(message: ConsumeMessage): void {
    this.#pending.set(message.fields.deliveryTag, message);
    if (this.#soon) return;
    this.#soon = true;
    process.nextTick(() => this.flush());
  }

  nack(message: ConsumeMessage, requeue: boolean): void {
    if (!this.#isOpen) return;
    this.#settled.add(message.fields.deliveryTag);
    this.#channel.nack(message, false, requeue);
  }

  flush(): void {
    this.#soon = false;
    if (!this.#isOpen) return;
    const last = this.#advance();
    if (last) this.#channel.ack(last, true);
    for (const [tag, message] of this.#pending) {
      this.#channel.ack(message);
      this.#settled.add(tag);
    }
    this.#pending.clear();
  }

  /** Stops settling deliveries. */
  close(): void {
    this.#isOpen = false;
  }

  /**
   * Advances the settled range.
   * @returns the last delivery up to which all others are settled, or about to be.
   */
  #advance(): ConsumeMessage | undefined {
    let last: ConsumeMessage | undefined;
    for (let tag = this.#through + 1; ; tag += 1) {
      const message = this.#pending.get(tag);
      if (!message && !this.#settled.delete(tag)) return last;
      if (message) last = message;
      this.#pending.delete(tag);
      this.#through = tag;
    }
  }
}
