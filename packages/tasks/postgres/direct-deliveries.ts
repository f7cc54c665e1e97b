import { AsyncResource } from 'node:async_hooks';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { decodeTask, encodeTask } from '../message.ts';
import type { Offer, Task } from '../port.ts';
import type { Settlement } from '../settlement.ts';
import { requireQueue, routeToQueues } from '../topology.ts';
import type { ClaimedDelivery, ConsumedQueue } from './consumed-queue.ts';
import type { FetchLoop } from './fetch-loop.ts';
import type { StoredQueue, TopologyCache } from './topology-cache.ts';

/**
 * A publish waits for the handlers of its messages, since one that has ended needs no row. It is `urgent` if another of its
 * messages needs a row to get further.
 */
const PATIENCE_MS = { usual: 100, urgent: 5 };
/** After this long without a free slot, the sender is asked to publish, so that other processes can take the message. */
const SLOT_WITHIN_MS = 250;
/** An offer that was not published by then is forgotten. Another process has published it. */
const FORGET_AFTER_MS = 60_000;

/** A message that was offered to a consumer of this process, and is not published yet. */
interface Offered {
  claimed: ClaimedDelivery;
  consumed: ConsumedQueue;
  line: string;
  offeredAt: number;
  hurry(): void;
  /** `declined`: the message takes the way through the table. `stored`: it has a row there, which its outcome settles. */
  state: 'reserved' | 'begun' | 'declined' | 'stored';
  isUrgent?: true;
  /** Lets the later offers for its queue go on. */
  release?: () => void;
  settlement?: Settlement;
  ended: PromiseWithResolvers<void>;
}

interface Options {
  clock: Clock;
  topologies: Pick<TopologyCache, 'known'>;
  fetchLoop: Pick<FetchLoop, 'consumed' | 'adopt' | 'settle' | 'stepSoon'>;
}

/**
 * Hands messages to the consumers of this process before they are published. Their sender has stored them, and publishes
 * them later. Only a message that is not done by then gets a row in its queue, from where retries and dead letters go on.
 */
export class DirectDeliveries {
  readonly #options: Options;
  /** The offers by `identify`, oldest first. */
  readonly #offered = new Map<string, Offered>();
  readonly #ofDelivery = new WeakMap<ClaimedDelivery, Offered>();
  /** The waits of the publishes that are under way. */
  readonly #patient = new Set<AbortController>();
  /** A handler must not run in the asynchronous context of the sender, which has its trace and its principal. */
  readonly #context = new AsyncResource('DirectDeliveries');

  constructor(options: Options) {
    this.#options = options;
  }

  offer(messages: Task[], hurry: () => void): Offer {
    this.#forgetOld();
    const reserved = messages.flatMap((message) => this.#reserve(message, hurry) ?? []);
    return {
      begin: () => {
        if (reserved.length < messages.length) this.#urge(hurry);
        this.#context.runInAsyncScope(() => reserved.forEach((each) => this.#begin(each)));
      },
      decline: () => {
        for (const each of reserved) if (each.state === 'reserved') this.#decline(each);
        this.#urge(hurry);
      },
      cancel: () => {
        for (const each of reserved) this.#forget(each);
      },
    };
  }

  /** Notes the outcome of a delivery. @returns false if the delivery has a row, which the caller must settle */
  settle(claimed: ClaimedDelivery, settlement: Settlement): boolean {
    const offered = this.#ofDelivery.get(claimed);
    if (offered?.state !== 'begun') return false;
    offered.settlement = settlement;
    offered.ended.resolve();
    if (settlement.type !== 'done') this.#urge(offered.hurry, offered);
    this.#options.fetchLoop.stepSoon();
    return true;
  }

  /**
   * Publishes messages of which some may have been offered.
   * @param store publishes them. `servedIn` returns the queue that needs no copy of a message.
   */
  async publish(messages: Task[], store: (servedIn: (message: Task) => string | undefined) => Promise<void>) {
    const { offers, unoffered } = this.#findOffers(messages);
    // Later offers must not overtake a message on its way into the table.
    const releases = unoffered.map((message) => this.#route(message)?.[1]?.holdOffers());
    try {
      const all = [...offers.keys()];
      await this.#awaitEnds(all, all.length < messages.length || all.some(({ isUrgent }) => isUrgent));
      for (const each of all) this.#declineIfWaiting(each);
      const served = all.filter(({ state }) => state !== 'declined');
      await this.#adopt(served.filter(({ state, settlement }) => state === 'begun' && settlement?.type !== 'done'));
      const queues = new Map(served.map((each) => [offers.get(each), each.consumed.queue]));
      await store((message) => queues.get(message));
      for (const each of all) this.#forget(each);
    } finally {
      for (const release of releases) release?.();
    }
  }

  /** Finds the offer of each message. A message that was sent twice was offered once. */
  #findOffers(messages: Task[]): { offers: Map<Offered, Task>; unoffered: Task[] } {
    const [offers, unoffered] = [new Map<Offered, Task>(), new Array<Task>()];
    for (const message of messages) {
      const offered = this.#offered.get(identify(message));
      if (!offered) unoffered.push(message);
      else if (!offers.has(offered)) offers.set(offered, message);
    }
    return { offers, unoffered };
  }

  #reserve(message: Task, hurry: () => void): Offered | undefined {
    const id = identify(message);
    const [queue, consumed] = this.#route(message) ?? [];
    if (!queue || !consumed || this.#offered.has(id)) return undefined;
    const line = encodeTask({ ...message, redelivered: true });
    // The handler gets a copy, as it would from the table.
    const { exchange, routingKey, envelope } = decodeTask(line);
    const delivery = { queue: consumed.queue, exchange, routingKey, envelope, attempt: 1, redelivered: false };
    const claimed = { id: 0, session: 0, queue, retries: 0, delivery };
    const [offeredAt, ended] = [this.#options.clock.elapsed(), Promise.withResolvers<void>()];
    const offered: Offered = { claimed, consumed, line, offeredAt, hurry, state: 'reserved', ended };
    this.#offered.set(id, offered);
    this.#ofDelivery.set(claimed, offered);
    return offered;
  }

  /** Returns the one queue of a message, if this process consumes it. Whatever is wrong with a message, its publish reports. */
  #route(message: Task): [StoredQueue, ConsumedQueue | undefined] | undefined {
    const { topologies, fetchLoop } = this.#options;
    const topology = topologies.known;
    if (!topology?.exchanges.has(message.exchange)) return undefined;
    try {
      const [name, ...others] = routeToQueues(topology, message.exchange, message.routingKey);
      return name === undefined || others.length > 0
        ? undefined
        : [requireQueue(topology, name), fetchLoop.consumed(name)];
    } catch {
      return undefined;
    }
  }

  #begin(offered: Offered): void {
    if (offered.state !== 'reserved') return;
    const { consumed, claimed } = offered;
    offered.state = 'begun';
    consumed.offer(claimed);
    if (consumed.isWaiting(claimed))
      this.#options.clock.after(
        SLOT_WITHIN_MS,
        () => consumed.isWaiting(claimed) && this.#urge(offered.hurry, offered),
      );
  }

  #declineIfWaiting(offered: Offered): void {
    if (offered.state === 'reserved' || offered.consumed.withdraw(offered.claimed)) this.#decline(offered);
  }

  #decline(offered: Offered): void {
    offered.state = 'declined';
    if (this.#offered.get(identify(offered.claimed.delivery)) === offered)
      offered.release = offered.consumed.holdOffers();
  }

  async #awaitEnds(offers: Offered[], isUrgent: boolean): Promise<void> {
    const running = offers.filter(({ state, settlement }) => state === 'begun' && !settlement);
    if (running.length === 0) return;
    const over = new AbortController();
    this.#patient.add(over);
    const patience = this.#options.clock.sleep(PATIENCE_MS[isUrgent ? 'urgent' : 'usual'], over.signal);
    await Promise.race([Promise.all(running.map(({ ended }) => ended.promise)), patience]);
    this.#patient.delete(over);
    over.abort('ended');
  }

  /** Asks a sender to publish now, and ends the wait of a publish that is under way. */
  #urge(hurry: () => void, offered?: Offered): void {
    if (offered) offered.isUrgent = true;
    for (const wait of this.#patient) wait.abort('urgent');
    hurry();
  }

  /** Stores messages as taken by this process. An outcome that is known by then is settled at once. */
  async #adopt(offers: Offered[]): Promise<void> {
    if (offers.length === 0) return;
    const { fetchLoop } = this.#options;
    await fetchLoop.adopt(offers, () => {
      for (const offered of offers) {
        offered.state = 'stored';
        if (offered.settlement) fetchLoop.settle({ claimed: offered.claimed, settlement: offered.settlement });
      }
    });
  }

  #forget(offered: Offered): void {
    const id = identify(offered.claimed.delivery);
    if (this.#offered.get(id) === offered) this.#offered.delete(id);
    offered.release?.();
    delete offered.release;
  }

  #forgetOld(): void {
    const before = this.#options.clock.elapsed() - FORGET_AFTER_MS;
    for (const offered of this.#offered.values()) {
      if (offered.offeredAt > before) return;
      this.#declineIfWaiting(offered);
      this.#forget(offered);
    }
  }
}

function identify({ exchange, routingKey, envelope: { id, time } }: Task): string {
  return `${exchange} ${routingKey} ${id} ${time}`;
}
