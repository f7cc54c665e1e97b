import { connect, type Channel, type ChannelModel, type ConfirmChannel } from 'amqplib';
import { Socket } from 'node:net';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import type { CodedError } from '@tradewind/messages/errors.ts';
import { backoffDelay } from './backoff.ts';
import { asTasksError, unavailableError } from './failure.ts';
import { coalesceWrites } from './coalesce-writes.ts';
import { withTimeout, settledWithin } from './timeouts.ts';
import type { RabbitServerAddress } from './server.ts';
import { endWhenSilent } from './silence.ts';

export interface ConnectionOptions {
  server: RabbitServerAddress;
  /** The server lists the connection by this name. */
  name: string;
  clock: Clock;
  random: Random;
  logger?: Logger;
  /**
   * The heartbeat timeout in seconds. The client leaves a silent server after one and a half timeouts; the server drops
   * a silent client after two to three.
   */
  heartbeatS: number;
  /** The timeout of one request, in ms. */
  timeoutMs: number;
}

/** A connection that reconnects by itself. */
export class RabbitConnection {
  readonly #options: ConnectionOptions;
  readonly #upListeners: (() => void)[] = [];
  #model: ChannelModel | undefined;
  #failure: CodedError = unavailableError('not connected yet');
  #blockedReason: string | undefined;
  #waiters: (() => void)[] = [];
  #cancelRetry: () => void = () => undefined;
  #closed = false;
  #losses = 0;

  constructor(options: ConnectionOptions) {
    this.#options = options;
  }

  /**
   * Opens the connection.
   * @throws CodedError `tasks-unavailable` · `tasks-credentials-refused` · `tasks-forbidden`
   */
  async open(): Promise<void> {
    try {
      await this.#connect();
    } catch (error) {
      throw asTasksError(error);
    }
  }

  /**
   * Opens a channel. Its `error` events have a listener already: the request that fails rejects, too.
   * @throws CodedError why there is no connection, or no answer · the driver's own errors
   */
  async channel(): Promise<Channel> {
    return this.#opened(this.#up.createChannel());
  }

  /** Opens a channel as `channel` does, with publisher confirms. */
  async confirmChannel(): Promise<ConfirmChannel> {
    return this.#opened(this.#up.createConfirmChannel());
  }

  get isOpen(): boolean {
    return this.#model !== undefined;
  }

  /** How often the connection was lost so far. */
  get losses(): number {
    return this.#losses;
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  /** The server's reason for accepting no messages at the moment. */
  get blocked(): string | undefined {
    return this.#blockedReason;
  }

  /** Calls the listener after each reconnect. */
  onReconnect(listener: () => void): void {
    this.#upListeners.push(listener);
  }

  /** Resolves when the connection opens, closes, is blocked or unblocked, or after `ms`. */
  nextChange(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#options.clock.after(ms, () => end());
      const end = (): void => {
        cancel();
        this.#waiters = this.#waiters.filter((each) => each !== end);
        resolve();
      };
      this.#waiters.push(end);
    });
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#cancelRetry();
    const model = this.#model;
    this.#down(unavailableError('the connection is closed'));
    if (model) await settledWithin(this.#options.clock, this.#options.timeoutMs, model.close());
  }

  get #up(): ChannelModel {
    if (!this.#model) throw this.#failure;
    return this.#model;
  }

  /** Waits for a channel to open, and closes one that opens only after the timeout. */
  async #opened<Opened extends Channel>(opening: Promise<Opened>): Promise<Opened> {
    let late = false;
    const listened = opening.then((channel) => {
      channel.on('error', () => undefined); // An error event without a listener would end the process.
      if (late) closeWithoutWaiting(channel);
      return channel;
    });
    try {
      return await withTimeout(this.#options.clock, this.#options.timeoutMs, listened);
    } catch (error) {
      late = true;
      throw error;
    }
  }

  async #connect(): Promise<void> {
    const { server, name, clock, heartbeatS, timeoutMs } = this.#options;
    const model = await connect(
      { ...server.amqp, heartbeat: heartbeatS },
      {
        noDelay: true,
        timeout: timeoutMs,
        clientProperties: { connection_name: name },
        ca: server.tls?.ca,
      },
    );
    const socket = socketOf(model);
    coalesceWrites(socket);
    endWhenSilent(socket, clock, heartbeatS);
    let reason: unknown;
    let over = false;
    model.on('error', (error) => {
      reason = error;
    });
    model.on('close', (error) => {
      over = true;
      this.#lost(model, reason ?? error);
    });
    model.on('blocked', (why) => this.#block(why));
    model.on('unblocked', () => this.#block(undefined));
    await this.#probe(model);
    if (over) throw unavailableError('the server closed the connection at once', reason);
    if (this.#closed) return void model.close().catch(() => undefined);
    this.#model = model;
    this.#changed();
  }

  /** Fails if the connection was closed before it had listeners, or does not answer. */
  async #probe(model: ChannelModel): Promise<void> {
    try {
      closeWithoutWaiting(await this.#opened(model.createChannel()));
    } catch (error) {
      model.close().catch(() => undefined);
      throw error;
    }
  }

  #lost(model: ChannelModel, reason: unknown): void {
    if (this.#model !== model) return;
    this.#losses += 1;
    const failure = unavailableError('the connection was lost', reason);
    this.#options.logger?.warn({ err: reason, connection: this.#options.name }, 'connection lost');
    this.#down(failure);
    this.#connectLater(0);
  }

  #down(failure: CodedError): void {
    this.#model = undefined;
    this.#blockedReason = undefined;
    this.#failure = failure;
    this.#changed();
  }

  #block(why: string | undefined): void {
    const { logger, name } = this.#options;
    logger?.warn(
      { connection: name, why },
      why === undefined ? 'the server accepts messages again' : 'the server accepts no messages',
    );
    this.#blockedReason = why;
    this.#changed();
  }

  #changed(): void {
    for (const end of this.#waiters) end();
  }

  #connectLater(failed: number): void {
    const { clock, random, logger, name } = this.#options;
    this.#cancelRetry = clock.after(backoffDelay(failed, random), () => {
      this.#connect().then(
        () => {
          for (const up of this.#upListeners) up();
        },
        (error: unknown) => {
          this.#failure = asTasksError(error);
          logger?.warn({ err: error, connection: name, failed: failed + 1 }, 'not connected yet');
          if (!this.#closed) this.#connectLater(failed + 1);
        },
      );
    });
  }
}

/** Closes a channel without waiting, since the driver's promise never settles if the connection is lost first. */
function closeWithoutWaiting(channel: Channel): void {
  channel.close().catch(() => undefined);
}

/** Returns a connection's socket, which the driver does not expose publicly. */
export function socketOf({ connection }: ChannelModel): Socket {
  const { stream } = connection as { stream?: unknown };
  if (!(stream instanceof Socket)) throw new Error('amqplib has no socket at connection.stream any more');
  return stream;
}
