import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { DeliveryWorker } from '../delivery-worker.ts';
import type { Consumer, Delivery, DeliveryOutcome, Topology } from '../port.ts';
import { decideSettlement } from '../settlement.ts';
import { assertOwnQueue, queueChannel, requireQueue, splitTemporaryQueues } from '../topology.ts';
import type { ClaimedDelivery } from './consumed-queue.ts';
import type { FetchLoop } from './fetch-loop.ts';
import type { ConsumerSession, SessionKeeper } from './session.ts';
import type { TopologyCache } from './topology-cache.ts';

interface Options {
  random: Random;
  logger?: Logger;
  wakeup: Wakeup;
  sessionKeeper: SessionKeeper;
  fetchLoop: FetchLoop;
  topologies: TopologyCache;
  /** The longest time that a stopping consumer waits for the server. */
  timeoutMs: number;
}

/** The consumers of this process, and the temporary queues that go with them. */
export class PostgresConsumers {
  readonly #options: Options;
  readonly #temporary = new Map<string, Topology>();
  readonly #stops = new Set<() => Promise<void>>();

  constructor(options: Options) {
    this.#options = options;
  }

  async declare(topology: Topology): Promise<void> {
    const { sessionKeeper, topologies } = this.#options;
    const temporary = splitTemporaryQueues(topology);
    if (temporary.size === 0) return topologies.declare(topology, 0);
    await sessionKeeper.within(({ id }) => topologies.declare(topology, id));
    for (const [queue, part] of temporary) this.#temporary.set(queue, part);
  }

  /** Declares temporary queues again, for a session that has just begun. */
  async declareTemporary({ id }: ConsumerSession): Promise<void> {
    for (const part of this.#temporary.values()) await this.#options.topologies.declare(part, id);
  }

  async consume(
    name: string,
    prefetch: number,
    handle: (delivery: Delivery) => Promise<DeliveryOutcome>,
  ): Promise<Consumer> {
    const { sessionKeeper, fetchLoop, topologies, wakeup, random } = this.#options;
    // A temporary queue is gone if its session has ended since it was declared.
    const temporary = this.#temporary.get(name);
    if (temporary) await this.declare(temporary);
    const session = await sessionKeeper.current();
    assertOwnQueue(name, requireQueue(await topologies.refresh(), name), session.id);
    const worker: DeliveryWorker<ClaimedDelivery> = new DeliveryWorker({
      prefetch,
      handle,
      onOutcome: (claimed, outcome) => {
        const {
          queue,
          retries,
          delivery: { attempt },
        } = claimed;
        const settlement = decideSettlement(outcome, { attempt, retries }, queue.retry, random);
        fetchLoop.settle({ claimed, settlement });
        if (settlement.type !== 'done') fetchLoop.expectRetry(name);
        fetchLoop.consumed(name)?.startOffers();
      },
    });
    fetchLoop.addConsumer(name, worker);
    const unlisten = wakeup.listen(queueChannel(name), () => fetchLoop.wake(name));
    let stopping: Promise<void> | undefined;
    const stop = (): Promise<void> => {
      unlisten();
      stopping ??= this.#stop(name, worker).finally(() => this.#stops.delete(stop));
      return stopping;
    };
    this.#stops.add(stop);
    return { stop };
  }

  async close(): Promise<void> {
    await Promise.all([...this.#stops].map((stop) => stop()));
    // A claim may have been given back after its consumer stopped.
    await this.#options.fetchLoop.flushed(this.#options.timeoutMs);
  }

  async #stop(name: string, worker: DeliveryWorker<ClaimedDelivery>): Promise<void> {
    const { fetchLoop, topologies, timeoutMs, logger } = this.#options;
    await worker.stop();
    const last = await fetchLoop.removeConsumer(name, worker, timeoutMs);
    if (!last || !this.#temporary.delete(name)) return;
    try {
      const queue = (await topologies.cached()).queues.get(name);
      if (queue) await topologies.drop([queue.id]);
    } catch (error) {
      logger?.warn({ err: error, queue: name }, 'temporary queue not dropped: it goes with its session');
    }
  }
}
