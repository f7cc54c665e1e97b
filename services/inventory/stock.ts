import { decodeEvent, encodeEvent, newAttributes, type Sender } from '@tradewind/contracts/codec.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';
import { part, type Envelope, type Lineage, type NewEvent, type PartContext, type PartWrite } from 'tradewind';
import { KeyedQueue } from 'tradewind/chassis/keyed-queue.ts';
import { Aggregates, type VersionedState } from 'tradewind/event-store/aggregates.ts';
import type { AppendEffects, EventStore } from 'tradewind/event-store/port.ts';
import { retryOnConflict } from 'tradewind/event-store/retry-on-conflict.ts';
import { broadcastsOf } from './catalogue-changed.ts';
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
import { migrate } from './postgres/migrate.ts';
import {
  findProducts,
  levelChanges,
  levelsMovedBy,
  listProducts,
  productChange,
  stillShort,
  type KeptProduct,
} from './products.ts';
import { ScarceProducts } from './scarce-products.ts';

type StockContext = Sender & Pick<PartContext, 'store'>;

/** The stock of all products, as counters in the event store. */
export const stock = part({
  storeMigration: migrate,
  sends: [inventory.CatalogueChanged],
  create: (context) => ({
    value: new Stock(context),
    recovery: { implied: (event) => ({ levels: levelsMovedBy(event) }) },
  }),
});

/**
 * Changes products and reservations. An event changes its products' units in the same commit, which fails if there are
 * too few; the command is then decided again on the stored state.
 */
export class Stock {
  readonly #store: EventStore;
  readonly #context: StockContext;
  readonly #reservations: Aggregates<Reservation, ReservationEvent>;
  /**
   * Serialises the changes of each product. A change fails if the product has changed since it was read, so orders for
   * that product wait until the change is done.
   */
  readonly #changing = new KeyedQueue();
  readonly #scarce = new ScarceProducts();

  constructor(context: StockContext) {
    const { store, runtime } = context;
    this.#store = store;
    this.#context = context;
    this.#reservations = new Aggregates({
      store,
      ...runtime,
      decider: reservation,
      decode: decodeEvent<ReservationEvent['type']>,
      snapshotSchema: 'reservation.1',
      cacheSize: 2_000,
    });
  }

  find(productIds: string[]): Promise<KeptProduct[]> {
    return findProducts(this.#store, productIds);
  }

  async load(productId: string): Promise<KeptProduct> {
    const [product = { productId, version: 0, state: { status: 'absent' } }] = await this.find([productId]);
    return product;
  }

  list(after: string, limit: number): Promise<KeptProduct[]> {
    return listProducts(this.#store, after, limit);
  }

  /** Returns a route's write of a command for a product. Its commit throws the `Refusal` of `decideProduct`. */
  change(command: ProductCommand): PartWrite<KeptProduct> {
    const { productId } = command.data;
    const attempt: PartWrite<KeptProduct>['commit'] = async ({ lineage, checkVersion, respond }) => {
      const before = await this.load(productId);
      checkVersion(before.version);
      const event = decideProduct(command, before.state);
      const after = { productId, version: before.version + 1, state: evolveProduct(before.state, event, productId) };
      const events = this.#encode([event], lineage);
      await this.#store.append([{ stream: streamName.product(productId), expected: 'any', events }], {
        ...respond(after),
        levels: [productChange(before, after.state)],
        tasks: broadcastsOf(event, this.#context, lineage),
      });
    };
    return {
      id: productId,
      commit: (request) =>
        this.#changing.run([productId], () => retryOnConflict(this.#context.runtime, () => attempt(request))),
      recover: ([first]) => recoverRegistered(first),
    };
  }

  /**
   * Handles a command of the saga once: all lines of the order or none, in one append. A reservation never goes back to
   * an earlier state, so its state reveals duplicates. Only `ReturnStock`, which is answered in any state, needs an
   * inbox row.
   */
  async handle(command: StockCommand, lineage: Lineage, message: NonNullable<AppendEffects['inbox']>): Promise<void> {
    const inbox = command.type === 'ReturnStock' ? message : undefined;
    await retryOnConflict(this.#context.runtime, async (fresh) => {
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
    return events.map((event) => {
      const key = 'productId' in event.data ? event.data.productId : event.data.orderId;
      return encodeEvent(event, newAttributes(this.#context, key, lineage));
    });
  }
}

/** Returns a product as its registration left it. No other event shows the units, which orders change at the same time. */
function recoverRegistered(envelope: Envelope): KeptProduct | undefined {
  const event = decodeEvent<ProductEvent['type']>(envelope);
  if (event.type !== 'ProductRegistered') return undefined;
  const { productId } = event.data;
  return { productId, version: 1, state: evolveProduct({ status: 'absent' }, event, productId) };
}
