import type { ConfirmChannel, Message } from 'amqplib';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { CodedError } from '@tradewind/messages/errors.ts';
import type { RabbitConnection } from './connection.ts';
import { asTasksError, refusalOf, unavailableError, type Refusal } from './failure.ts';
import type { OutgoingMessage } from './message-codec.ts';

/** The error for a channel that the server closed because of one of the messages in flight. */
export class ChannelClosed extends Error {
  readonly refusal: Refusal;
  constructor(refusal: Refusal, cause: unknown) {
    super(refusal.message, { cause });
    this.refusal = refusal;
  }
}

interface Sent {
  message: OutgoingMessage;
  returned: boolean;
}

interface Options {
  connection: RabbitConnection;
  clock: Clock;
  /** After this time the outcome of a message without a confirmation is unknown. */
  timeoutMs: number;
}

/** Publishes over one channel, in order. The server confirms or returns each message. */
export class ConfirmedSender {
  readonly #options: Options;
  /** Messages that the server may return, in the order of sending. */
  readonly #mandatory = new Set<Sent>();
  #channel: Promise<ConfirmChannel> | undefined;
  #opened: ConfirmChannel | undefined;
  #refusal: unknown;

  constructor(options: Options) {
    this.#options = options;
  }

  /**
   * Waits while the server accepts no messages.
   * @returns unroutable messages, when all others are stored.
   * @throws CodedError `tasks-unavailable` · ChannelClosed when the server closed the channel over a message, of this
   *   call or another
   */
  async send(messages: OutgoingMessage[]): Promise<OutgoingMessage[]> {
    if (messages.length === 0) return [];
    if (this.#options.connection.blocked !== undefined) await this.#unblocked();
    return this.#transmit(await this.#open(), messages);
  }

  #transmit(channel: ConfirmChannel, messages: OutgoingMessage[]): Promise<OutgoingMessage[]> {
    return new Promise((resolve, reject) => {
      const sent = messages.map((message): Sent => ({ message, returned: false }));
      let left = sent.length;
      let failure: unknown;
      const cancel = this.#options.clock.after(this.#options.timeoutMs, () => {
        this.#abandon(channel);
        // The timed-out messages are forgotten, so that after a resend a `basic.return` is matched to the new copy.
        for (const each of sent) this.#mandatory.delete(each);
        reject(this.#timeoutError());
      });
      const confirmed = (each: Sent, error: unknown): void => {
        this.#mandatory.delete(each);
        if (error) failure ??= this.#failure(error);
        left -= 1;
        if (left > 0) return;
        cancel();
        if (failure === undefined) resolve(sent.flatMap(({ message, returned }) => (returned ? [message] : [])));
        else reject(failure);
      };
      for (const each of sent) {
        const {
          message: { exchange, routingKey, content, options },
        } = each;
        if (options.mandatory) this.#mandatory.add(each);
        try {
          channel.publish(exchange, routingKey, content, options, (error: unknown) => confirmed(each, error));
        } catch (error) {
          this.#forget(channel); // The channel is closed, perhaps since before it had listeners.
          confirmed(each, error);
        }
      }
    });
  }

  #failure(error: unknown): CodedError | ChannelClosed {
    if (this.#refusal !== undefined) return new ChannelClosed(refusalOf(this.#refusal), this.#refusal);
    return unavailableError('the connection was lost before the server confirmed', error);
  }

  #timeoutError(): CodedError {
    const {
      connection: { blocked },
      timeoutMs,
    } = this.#options;
    return unavailableError(
      `not confirmed within ${timeoutMs} ms${blocked === undefined ? '' : `: the server is ${blocked}`}`,
    );
  }

  async #unblocked(): Promise<void> {
    const { connection, clock, timeoutMs } = this.#options;
    for (
      const end = clock.elapsed() + timeoutMs;
      connection.blocked !== undefined;
      await connection.nextChange(end - clock.elapsed())
    )
      if (clock.elapsed() >= end) throw unavailableError(`the server accepts no messages: ${connection.blocked}`);
  }

  async #open(): Promise<ConfirmChannel> {
    const opening = this.#channel ?? this.#openChannel();
    this.#channel = opening;
    try {
      return await opening;
    } catch (error) {
      if (this.#channel === opening) this.#channel = undefined;
      throw asTasksError(error);
    }
  }

  async #openChannel(): Promise<ConfirmChannel> {
    const channel = await this.#options.connection.confirmChannel();
    this.#refusal = undefined;
    channel.on('return', (message) => this.#returned(message));
    channel.on('error', (error) => {
      if (this.#opened === channel) this.#refusal = error;
      this.#forget(channel);
    });
    channel.on('close', () => this.#forget(channel));
    this.#opened = channel;
    return channel;
  }

  #forget(channel: ConfirmChannel): void {
    if (this.#opened === channel) this.#channel = undefined;
  }

  /**
   * Abandons a channel, so that the next messages use another. The server may never answer on a channel again while its
   * connection lives, as when it publishes to a queue that a restarted server is just recovering.
   */
  #abandon(channel: ConfirmChannel): void {
    if (this.#options.connection.blocked !== undefined) return;
    this.#forget(channel);
    channel.close().catch(() => undefined);
  }

  /**
   * Matches a returned message to its send. The server returns a message before it confirms it, and in the order of
   * sending.
   */
  #returned({ fields: { exchange, routingKey }, properties: { messageId } }: Message): void {
    for (const each of this.#mandatory) {
      const { message, returned } = each;
      if (
        returned ||
        message.options.messageId !== messageId ||
        message.exchange !== exchange ||
        message.routingKey !== routingKey
      )
        continue;
      each.returned = true;
      return;
    }
  }
}
