import { IllegalOperationError, type Channel } from 'amqplib';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { RabbitConnection } from './connection.ts';
import { asTasksError, refusalOf } from './failure.ts';
import { withTimeout } from './timeouts.ts';

interface Options {
  connection: RabbitConnection;
  clock: Clock;
  /** After this time the outcome of a request is unknown. */
  timeoutMs: number;
}

/**
 * Sends single requests, one after another. When a request fails, the server closes the channel, and the next opens
 * another.
 */
export class RequestChannel {
  readonly #options: Options;
  #channel: Channel | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: Options) {
    this.#options = options;
  }

  /** Sends one request, and rejects with the driver's error. */
  run<Result>(request: (channel: Channel) => Promise<Result>): Promise<Result> {
    const result = this.#last.then(() => this.#attempt(request));
    this.#last = result.catch(() => undefined);
    return result;
  }

  /**
   * Sends a request about a queue or exchange. It returns undefined if that does not exist, and `locked` if it belongs
   * to another connection.
   */
  async find<Result>(request: (channel: Channel) => Promise<Result>): Promise<Result | 'locked' | undefined> {
    try {
      return await this.run(request);
    } catch (error) {
      const { code } = refusalOf(error);
      if (code === 404) return undefined;
      if (code === 405) return 'locked';
      throw asTasksError(error);
    }
  }

  async #attempt<Result>(request: (channel: Channel) => Promise<Result>): Promise<Result> {
    const { clock, timeoutMs } = this.#options;
    try {
      return await withTimeout(clock, timeoutMs, this.#open().then(request));
    } catch (error) {
      // The channel was closed before it had listeners, or still waits for an answer.
      if (error instanceof IllegalOperationError || error instanceof CodedError) this.#leave();
      throw error;
    }
  }

  async #open(): Promise<Channel> {
    if (this.#channel) return this.#channel;
    const channel = await this.#options.connection.channel();
    this.#channel = channel;
    channel.on('close', () => {
      if (this.#channel === channel) this.#channel = undefined;
    });
    return channel;
  }

  #leave(): void {
    this.#channel?.close().catch(() => undefined);
    this.#channel = undefined;
  }
}
