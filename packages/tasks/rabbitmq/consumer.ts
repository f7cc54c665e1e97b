import type { Channel, ConsumeMessage } from 'amqplib';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { messageFields } from '@tradewind/chassis/log-fields.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { DeliveryWorker, type InFlightDelivery } from '../delivery-worker.ts';
import { tasksErrors, type Delivery, type DeliveryOutcome } from '../port.ts';
import { decideSettlement, type Settlement } from '../settlement.ts';
import { AckBatcher } from './ack-batcher.ts';
import { backoffDelay, MAX_BACKOFF_MS } from './backoff.ts';
import type { RabbitConnection } from './connection.ts';
import { asTasksError } from './failure.ts';
import { DELIVERY_LIMIT } from './layout.ts';
import type { Mover } from './mover.ts';
import { withTimeout, settledWithin } from './timeouts.ts';
import type { QueueSettings, TopologyClient } from './topology-client.ts';
import { decodeDelivery, type DecodedDelivery } from './message-codec.ts';

export interface ConsumerOptions {
  connection: RabbitConnection;
  topologies: TopologyClient;
  mover: Mover;
  clock: Clock;
  random: Random;
  logger?: Logger;
  /** The timeout of one request, in ms. */
  timeoutMs: number;
}

interface ConsumerSpec {
  queue: string;
  settings: QueueSettings;
  prefetch: number;
  handle(delivery: Delivery): Promise<DeliveryOutcome>;
}

/** A consumer's channel. The server holds deliveries for it, and gives them to others when it closes. */
interface ConsumerChannel {
  channel: Channel;
  acks: AckBatcher;
  tag: string;
  cancelled: boolean;
}

interface ChannelDelivery extends InFlightDelivery {
  source: ConsumerChannel;
  message: ConsumeMessage;
  decoded: DecodedDelivery;
}

/** The largest prefetch count that AMQP can express. */
const MAX_PREFETCH = 65_535;
/**
 * How long to wait after the server cancels a consumer. When a queue is deleted, the server first cancels its consumers
 * without giving a reason, and a client that asks for the queue before it is gone loses its connection (error 541).
 */
const QUEUE_DELETION_MS = 500;

/** One consumer of one queue. It consumes again after its channel, its connection or its queue was lost. */
export class QueueConsumer {
  readonly #options: ConsumerOptions;
  readonly #spec: ConsumerSpec;
  readonly #worker: DeliveryWorker<ChannelDelivery>;
  readonly #moving = new Set<Promise<void>>();
  readonly #leaving = new AbortController();
  /** New deliveries that wait for a slot, because handlers are still running for deliveries of a lost channel. */
  #waiting: ChannelDelivery[] = [];
  #current: ConsumerChannel | undefined;
  #stopping: Promise<void> | undefined;

  constructor(options: ConsumerOptions, spec: ConsumerSpec) {
    this.#options = options;
    this.#spec = spec;
    this.#worker = new DeliveryWorker({
      prefetch: spec.prefetch,
      handle: spec.handle,
      onOutcome: (item, outcome) => this.#settle(item, outcome),
    });
  }

  get queue(): string {
    return this.#spec.queue;
  }

  /** The number of deliveries that the server holds for this consumer. */
  get unsettled(): number {
    return (
      [...this.#worker.inFlight].filter(({ source }) => source.acks.isOpen).length +
      this.#waiting.length +
      this.#moving.size
    );
  }

  /**
   * Starts consuming.
   * @throws CodedError `queue-unknown`
   */
  async start(): Promise<void> {
    try {
      await this.#open();
    } catch (error) {
      throw asTasksError(error);
    }
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async #stop(): Promise<void> {
    this.#leaving.abort();
    const idle = this.#worker.stop();
    const source = this.#current;
    if (source) await this.#settledWithinTimeout(source.channel.cancel(source.tag));
    for (const {
      source: { acks },
      message,
    } of this.#waiting.splice(0))
      acks.nack(message, true);
    await idle;
    await this.#settledWithinTimeout(Promise.all(this.#moving));
    // The response to the close confirms that the server has read all settlements before it.
    if (source?.acks.isOpen) await this.#leave(source);
  }

  /** Closes a channel, after which the server gives its unsettled deliveries to others. */
  async #leave(source: ConsumerChannel): Promise<void> {
    source.acks.flush();
    this.#release(source);
    await this.#settledWithinTimeout(source.channel.close());
    this.#closed(source); // The channel counts as closed now, since the response may never come.
  }

  async #open(): Promise<void> {
    const { queue, prefetch } = this.#spec;
    const { connection, clock, timeoutMs } = this.#options;
    const channel = await connection.channel();
    const source: ConsumerChannel = { channel, acks: new AckBatcher(channel), tag: '', cancelled: false };
    channel.on('error', (error) => {
      this.#options.logger?.warn({ err: error, queue }, 'the server closed a consumer');
    });
    channel.on('close', () => this.#closed(source));
    try {
      await withTimeout(clock, timeoutMs, channel.prefetch(Math.min(prefetch, MAX_PREFETCH)));
      source.tag = (
        await withTimeout(
          clock,
          timeoutMs,
          channel.consume(queue, (message) => this.#decoded(source, message)),
        )
      ).consumerTag;
    } catch (error) {
      void this.#leave(source); // The server may have registered the consumer despite the error.
      throw error;
    }
    this.#current = source;
    if (this.#stopping) await this.#leave(source);
    else if (!source.acks.isOpen) this.#closed(source); // The channel was closed before it was in use.
  }

  /** Forgets a channel's deliveries, which the server gives to other consumers. */
  #release(source: ConsumerChannel): void {
    source.acks.close();
    this.#waiting = this.#waiting.filter((item) => item.source !== source);
  }

  #closed(source: ConsumerChannel): void {
    this.#release(source);
    if (this.#current !== source) return;
    this.#current = undefined;
    void this.#reopen(source.cancelled);
  }

  async #reopen(cancelled: boolean): Promise<void> {
    const { connection, clock } = this.#options;
    const wanted = (): boolean => !this.#stopping && !connection.isClosed;
    if (cancelled) await clock.sleep(QUEUE_DELETION_MS, this.#leaving.signal);
    for (let failed = 0; wanted(); failed += 1) {
      while (!connection.isOpen && wanted()) await connection.nextChange(MAX_BACKOFF_MS);
      if (await this.#tryToReopen(failed)) return;
    }
  }

  async #tryToReopen(failed: number): Promise<boolean> {
    const { topologies, clock, random, logger } = this.#options;
    const { queue, settings } = this.#spec;
    try {
      if (settings.temporary) await topologies.redeclare(queue);
      await this.#open();
      return true;
    } catch (error) {
      const reason = asTasksError(error);
      logger?.warn({ err: reason, queue, failed: failed + 1 }, 'not consuming yet');
      if (tasksErrors.is(reason, 'queue-unknown'))
        await topologies.redeclare(queue).catch((err: unknown) => logger?.warn({ err, queue }, 'not declared again'));
      await clock.sleep(backoffDelay(failed, random), this.#leaving.signal);
      return false;
    }
  }

  #decoded(source: ConsumerChannel, message: ConsumeMessage | null): void {
    const { queue } = this.#spec;
    if (!message) {
      this.#options.logger?.warn(
        { queue },
        'the server cancelled a consumer: its queue was deleted, or a task took too long',
      );
      source.cancelled = true;
      void this.#leave(source);
      return;
    }
    if (this.#stopping) return source.acks.nack(message, true);
    const item = this.#read(source, message);
    if (!item) return;
    const {
      deliveryCount,
      delivery: { attempt },
    } = item.decoded;
    if (deliveryCount > DELIVERY_LIMIT)
      this.#track(
        this.#move(item, {
          type: 'dead',
          attempts: attempt,
          reason: `delivered ${deliveryCount} times and never settled`,
        }),
      );
    else if (this.#worker.freeSlots > 0) this.#worker.start(item);
    else this.#waiting.push(item);
  }

  #read(source: ConsumerChannel, message: ConsumeMessage): ChannelDelivery | undefined {
    try {
      const read = decodeDelivery(this.#spec.queue, message);
      return {
        source,
        message,
        decoded: read,
        delivery: read.delivery,
        retries: read.retries,
        id: message.fields.deliveryTag,
        session: 0,
      };
    } catch (error) {
      this.#options.logger?.warn({ err: error, queue: this.#spec.queue }, 'not a task: to the dead letters');
      source.acks.nack(message, false);
      return undefined;
    }
  }

  #settle(item: ChannelDelivery, outcome: DeliveryOutcome): void {
    const { attempt } = item.delivery;
    const settlement = decideSettlement(
      outcome,
      { attempt, retries: item.retries },
      this.#spec.settings.policy,
      this.#options.random,
    );
    if (settlement.type === 'done') this.#acknowledge(item);
    else this.#track(this.#move(item, settlement));
    const next = this.#worker.freeSlots > 0 ? this.#waiting.shift() : undefined;
    if (next) this.#worker.start(next);
  }

  #track(moving: Promise<void>): void {
    this.#moving.add(moving);
    void moving.then(() => this.#moving.delete(moving));
  }

  /**
   * Copies a message to its retry or dead-letter queue, and retries for as long as this consumer holds the original.
   * The original is acknowledged only once the copy is stored.
   */
  async #move(item: ChannelDelivery, settlement: Exclude<Settlement, { type: 'done' }>): Promise<void> {
    const { mover, clock, random, logger } = this.#options;
    for (let failed = 0; item.source.acks.isOpen; failed += 1) {
      try {
        await (settlement.type === 'again' ? mover.retry(item, settlement) : mover.deadLetter(item, settlement));
        break;
      } catch (error) {
        logger?.warn(
          {
            err: error,
            queue: this.#spec.queue,
            failed: failed + 1,
            ...messageFields(item.delivery.envelope),
          },
          'a delivery is not moved yet',
        );
        await clock.sleep(backoffDelay(failed, random));
      }
    }
    this.#acknowledge(item);
  }

  #acknowledge({ source, message, delivery: { queue, envelope } }: ChannelDelivery): void {
    if (source.acks.isOpen) source.acks.ack(message);
    else
      this.#options.logger?.warn(
        { queue, id: envelope.id, ...messageFields(envelope) },
        'settled too late: the server gives the task to another consumer',
      );
  }

  #settledWithinTimeout(ending: Promise<unknown>): Promise<void> {
    return settledWithin(this.#options.clock, this.#options.timeoutMs, ending);
  }
}
