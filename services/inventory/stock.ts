import type { Clock } from '@tradewind/chassis/clock.ts';
import type { VersionCheck } from '@tradewind/chassis/http/preconditions.ts';
import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { Aggregates, type VersionedState } from '@tradewind/event-store/aggregates.ts';
import type { AppendEffects, EventStore } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { decodeEvent, encodeEvent } from '@tradewind/contracts/codec.ts';
import type { EnvelopeAttributes } from '@tradewind/messages/codec.ts';
import type { NewEvent, Lineage } from '@tradewind/messages/envelope.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { unitsByProduct } from './domain/lines.ts';
import { evolveProduct } from './domain/movements.ts';
import { decideProduct, type ProductCommand, type ProductEvent } from './domain/product.ts';
import {
  decideStock,
  reservation,
  type Reservation,
  type ReservationEvent,
  type StockCommand,
} from './domain/reservation.ts';
import { findProducts, levelChanges, productChange, stillShort, type KeptProduct } from './products.ts';
import { ScarceProducts } from './scarce-products.ts';

/**
 * Changes products and reservations. An event changes its products' units in the same commit, which fails if there are
 * too few; the command is then decided again on the stored state.
 */
export class Stock {
  readonly #store: EventStore;
  readonly #world: { clock: Clock; random: Random };
  readonly #reservations: Aggregates<Reservation, ReservationEvent>;
  /**
   * Serialises the changes of each product. A change fails if the product has changed since it was read, so orders for
   * that product wait until the change is done.
   */
  readonly #changing = new KeyedQueue();
  readonly #scarce = new ScarceProducts();

  constructor(store: EventStore, world: { clock: Clock; random: Random }) {
    this.#store = store;
    this.#world = world;
    this.#reservations = new Aggregates({
      store,
      ...world,
      decider: reservation,
      decode: decodeEvent<ReservationEvent['type']>,
      snapshotSchema: 'reservation.1',
      cacheSize: 2_000,
    });
  }

  /**
   * Handles a command for a product.
   * @param checkVersion throws if this version must not be changed.
   * @param effects returns what to commit with the events, given the product's state after them.
   * @throws Refusal
   */
  async change(
    command: ProductCommand,
    { lineage, checkVersion }: { lineage: Lineage; checkVersion: VersionCheck | undefined },
    effects: (after: KeptProduct) => AppendEffects,
  ): Promise<KeptProduct> {
    const { productId } = command.data;
    const change = async (): Promise<KeptProduct> => {
      const [before] = await findProducts(this.#store, [productId]);
      if (!before) throw new Error('a product that is not there is absent');
      checkVersion?.(before.version);
      const event = decideProduct(command, before.state);
      const after = { productId, version: before.version + 1, state: evolveProduct(before.state, event, productId) };
      const levels = [productChange(before, after.state)];
      const write = {
        stream: streamName.product(productId),
        expected: 'any' as const,
        events: this.#encode([event], lineage),
      };
      await this.#store.append([write], { ...effects(after), levels });
      return after;
    };
    const changed = await this.#changing.run([productId], () => retryOnConflict(this.#world, change));
    if (changed === 'already-handled') throw new Error('there is no message that could have been handled');
    return changed;
  }

  /**
   * Handles a command of the saga once: all lines of the order or none, in one append. A reservation never goes back to
   * an earlier state, so its state reveals duplicates. Only `ReturnStock`, which is answered in any state, needs an
   * inbox row.
   */
  async handle(command: StockCommand, lineage: Lineage, message: NonNullable<AppendEffects['inbox']>): Promise<void> {
    const inbox = command.type === 'ReturnStock' ? message : undefined;
    await retryOnConflict(this.#world, async (fresh) => {
      const before = await this.#reservation(command, fresh);
      const reads = command.type === 'ReserveStock' && (fresh || this.#scarce.includesAny(command.data.lines));
      const products = reads ? await this.#productsOf(command) : undefined;
      const productOf = products && ((productId: string) => products.get(productId)?.state ?? { status: 'absent' });
      const { events, dependsOn } = decideStock(command, before.state, productOf);
      if (reads) this.#scarce.record(command.data.lines, dependsOn);
      const levels = [...levelChanges(events), ...stillShort(dependsOn, products)];
      const write = { stream: before.stream, expected: before.version, events: this.#encode(events, lineage) };
      await this.#changing.settled(command.data.lines.map(({ productId }) => productId));
      await this.#store.append([write], { inbox, levels });
      this.#reservations.cacheAppended(before, events);
    });
  }

  async #reservation({ type, data: { orderId } }: StockCommand, fresh: boolean): Promise<VersionedState<Reservation>> {
    const stream = streamName.reservation(orderId);
    if (type === 'ReserveStock' && !fresh) return this.#reservations.cachedOrInitial(stream);
    return this.#reservations.loadOne(stream, fresh);
  }

  async #productsOf({ data: { lines } }: StockCommand): Promise<Map<string, KeptProduct>> {
    const products = await findProducts(this.#store, [...unitsByProduct(lines).keys()]);
    return new Map(products.map((each) => [each.productId, each]));
  }

  #encode(events: (ProductEvent | ReservationEvent)[], lineage: Lineage): NewEvent[] {
    return events.map((event) =>
      encodeEvent(event, {
        ...messageAttributes(this.#world, lineage),
        partitionkey: 'productId' in event.data ? event.data.productId : event.data.orderId,
      }),
    );
  }
}

/** Returns the envelope attributes of every message from inventory, except its key. */
export function messageAttributes(
  { clock, random }: { clock: Clock; random: Random },
  lineage: Lineage,
): Omit<EnvelopeAttributes, 'partitionkey'> {
  return { ...lineage, id: random.id(), source: '/tradewind/inventory', now: clock.now() };
}
