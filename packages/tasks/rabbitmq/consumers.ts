import type { Consumer, Delivery, DeliveryOutcome } from '../port.ts';
import { QueueConsumer, type ConsumerOptions } from './consumer.ts';
import { settledWithin } from './timeouts.ts';

/** The consumers of this client, and the temporary queues that go with them. */
export class RabbitConsumers {
  readonly #options: ConsumerOptions;
  readonly #running = new Set<QueueConsumer>();

  constructor(options: ConsumerOptions) {
    this.#options = options;
    options.connection.onReconnect(() => void this.#redeclareTemporary());
  }

  async consume(
    queue: string,
    prefetch: number,
    handle: (delivery: Delivery) => Promise<DeliveryOutcome>,
  ): Promise<Consumer> {
    const settings = await this.#options.topologies.findQueue(queue);
    const consumer = new QueueConsumer(this.#options, { queue, settings, prefetch, handle });
    await consumer.start();
    this.#running.add(consumer);
    let stopping: Promise<void> | undefined;
    return { stop: () => (stopping ??= this.#stop(consumer)) };
  }

  /** Counts the unsettled deliveries that this client has from a queue. */
  unsettled(queue: string): number {
    return [...this.#running].filter((each) => each.queue === queue).reduce((sum, each) => sum + each.unsettled, 0);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#running].map((consumer) => this.#stop(consumer)));
    for (const [queue, { temporary }] of this.#options.topologies.queues) if (temporary) await this.#deleteQueue(queue);
  }

  async #stop(consumer: QueueConsumer): Promise<void> {
    await consumer.stop();
    if (!this.#running.delete(consumer)) return;
    const last = ![...this.#running].some(({ queue }) => queue === consumer.queue);
    if (last && this.#options.topologies.queues.get(consumer.queue)?.temporary) await this.#deleteQueue(consumer.queue);
  }

  async #deleteQueue(queue: string): Promise<void> {
    const { topologies, clock, timeoutMs, logger } = this.#options;
    const dropping = topologies
      .dropQueue(queue)
      .catch((error: unknown) =>
        logger?.warn({ err: error, queue }, 'temporary queue not deleted: the server deletes it with its connection'),
      );
    await settledWithin(clock, timeoutMs, dropping);
  }

  /**
   * Declares the temporary queues again, retrying until the connection is lost again: the server may keep the old
   * connection's queues until it misses its heartbeats.
   */
  async #redeclareTemporary(): Promise<void> {
    const { connection, topologies, clock, logger } = this.#options;
    while (connection.isOpen) {
      try {
        return await topologies.redeclareTemporary();
      } catch (error) {
        logger?.warn({ err: error }, 'temporary queues not declared again yet');
        await clock.sleep(500);
      }
    }
  }
}
