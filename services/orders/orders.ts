import type { Clock } from '@tradewind/chassis/clock.ts';
import type { VersionCheck } from '@tradewind/chassis/http/preconditions.ts';
import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { part } from '@tradewind/declaration/parts/custom.ts';
import { Aggregates, type VersionedState } from '@tradewind/event-store/aggregates.ts';
import {
  storeErrors,
  type AppendEffects,
  type EventStore,
  type StoredResponse,
  type StreamWrite,
} from '@tradewind/event-store/port.ts';
import { decodeEvent } from '@tradewind/contracts/codec.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import type { OrderEvent } from '@tradewind/contracts/catalogue.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { largestAmount, switches } from '@tradewind/contracts/switches.ts';
import { BY_THE_SHOP } from './domain/cancel-reason.ts';
import { order, type Order, type OrderCommand } from './domain/order.ts';
import { MessageFactory, notificationsSentWith } from './messaging/message-factory.ts';
import { createOrderMetrics } from './messaging/order-metrics.ts';

export type LoadedOrder = VersionedState<Order>;
export type Cause = Omit<Lineage, 'correlationid'>;

interface Parts {
  store: EventStore;
  /** Like `store.append`, but the sagas that the events start can join the commit. */
  commit(writes: StreamWrite[], effects: AppendEffects): Promise<unknown>;
  clock: Clock;
  random: Random;
  /** The largest total of an order, in minor units. */
  largestTotal: number;
  /** Counts events in the metrics, after their commit. */
  count(events: OrderEvent[]): void;
}

/** Builds the response to store, given the order after the append and whether the append changed the order. */
export type CreateResponse = (after: LoadedOrder, changed: boolean) => StoredResponse;

/** Places, cancels and loads orders by id. */
export class Orders {
  readonly #parts: Parts;
  readonly #orders: Aggregates<Order, OrderEvent>;
  /** Runs the changes of an order one after another, so that they do not conflict in the store. */
  readonly #queue = new KeyedQueue();

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#orders = new Aggregates({
      ...parts,
      decider: order,
      decode: decodeEvent<OrderEvent['type']>,
      snapshotSchema: 'order.1',
      cacheSize: 5_000,
    });
  }

  /**
   * Places a new order, and stores the response with it.
   * @throws Refusal `order-exists`, and as the decider · CodedError `key-used`, `store-unavailable`
   */
  async place(
    data: Extract<OrderCommand, { type: 'PlaceOrder' }>['data'],
    cause: Cause,
    createResponse: CreateResponse,
  ): Promise<LoadedOrder> {
    const before: LoadedOrder = { stream: streamName.order(data.orderId), version: 0, state: order.initial };
    const events = order.decide({ type: 'PlaceOrder', data, largestTotal: this.#parts.largestTotal }, before.state);
    const after = this.#orders.evolve(before, events);
    const response = createResponse(after, true);
    const messages = new MessageFactory(this.#parts, data.orderId, cause);
    try {
      await this.#parts.commit([{ stream: before.stream, expected: 0, events: messages.events(events) }], { response });
    } catch (error) {
      if (!storeErrors.is(error, 'stream-conflict')) throw error;
      if (await this.#parts.store.findResponse(response.scope, response.key)) throw storeErrors.error('key-used');
      throw new Refusal('order-exists', `Order ${data.orderId} has been placed.`);
    }
    this.cacheAppended(before, events);
    return after;
  }

  /**
   * Cancels an order on request, and notifies its customer. Nothing happens if it is cancelled already. The saga learns
   * of it from the log.
   * @param demands `owner`: the requesting customer; undefined if the caller is not a customer. `checkVersion` throws
   * if this version must not be changed.
   * @throws Refusal `order-unknown` · `order-already-confirmed`
   */
  async cancel(
    orderId: string,
    { owner, checkVersion }: { owner: string | undefined; checkVersion: VersionCheck | undefined },
    cause: Cause,
    createResponse: CreateResponse,
  ): Promise<{ after: LoadedOrder; changed: boolean }> {
    const messages = () => new MessageFactory(this.#parts, orderId, cause);
    const { after, events } = await this.#queue.run([orderId], () =>
      this.#orders.handle(streamName.order(orderId), {
        decide(state, version) {
          if (state.status !== 'absent' && owner !== undefined && state.customerId !== owner)
            throw new Refusal('order-unknown', 'There is no such order.');
          checkVersion?.(version);
          const detail = owner === undefined && { detail: BY_THE_SHOP };
          return order.decide({ type: 'CancelOrder', reason: 'requested-by-customer', ...detail }, state);
        },
        encode: (events) => messages().events(events),
        effects: (after, events) => ({
          tasks: messages().notifications(events),
          response: createResponse(after, events.length > 0),
        }),
        fresh: true,
      }),
    );
    this.#parts.count(events);
    return { after, changed: events.length > 0 };
  }

  /**
   * Loads an order from the cache, unless `fresh` is set or it is not there. The cache may be stale, so append
   * decisions at the version they were made on.
   */
  async load(orderId: string, fresh: boolean): Promise<LoadedOrder> {
    const stream = streamName.order(orderId);
    const loaded = await this.#orders.loadOne(stream, fresh);
    return loaded.version === 0 && !fresh ? this.#orders.loadOne(stream, true) : loaded;
  }

  /** Loads an order as it was at a version of its stream. */
  async loadAt(orderId: string, version: number): Promise<LoadedOrder> {
    const stream = streamName.order(orderId);
    const [loaded] = await this.#parts.store.load([{ stream }]);
    const events = (loaded?.events ?? []).slice(0, version).map((each) => decodeEvent<OrderEvent['type']>(each));
    return this.#orders.evolve({ stream, version: 0, state: order.initial }, events);
  }

  /** Caches an order's state after an append, and counts its events. */
  cacheAppended(before: LoadedOrder, events: OrderEvent[]): void {
    this.#orders.cacheAppended(before, events);
    this.#parts.count(events);
  }
}

/** The part that holds a process's `Orders`, which its routes and its saga share. */
export const allOrders = part({
  uses: [switches],
  create(context) {
    const { store, runtime, use } = context;
    const value = new Orders({
      store,
      commit: (writes, effects) =>
        context.sharedCommits?.commit({ store, writes, effects }) ?? store.append(writes, effects),
      ...runtime,
      largestTotal: largestAmount(use(switches)),
      count: createOrderMetrics(runtime.metrics),
    });
    return { value, recovery: { implied: (event) => ({ tasks: notificationsSentWith(event, runtime) }) } };
  },
});
