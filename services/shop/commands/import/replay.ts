import { refusalFrom, Refused, type OperatorApi } from '@tradewind/cli/index.ts';
import type { OrderBatch, RowError, PastOrder } from './assemble-orders.ts';
import { problem, type Problem } from './problem.ts';
import { ReplayPacer } from './replay-pacer.ts';
import { describeDifference, fetchPlacedOrder, type PlacedOrder } from './placed-order.ts';
import { Registrar, type RegistrationDefaults } from './registrar.ts';
import { InFlightWindow } from './in-flight-window.ts';

export interface ReplayOptions extends RegistrationDefaults {
  api: OperatorApi;
  /** How much faster than it was; Infinity: as fast as the platform takes it. */
  speed: number;
  /** Orders unsettled at a time. */
  window: number;
  paymentMethod: string;
  stop: AbortSignal;
  failed(failure: RowError): void;
}

/** What has been done so far. */
export interface ReplayProgress {
  rows: number;
  /** Of the file. */
  bytes: number;
  placed: number;
  /** Orders that were placed before, as the file has them. */
  thereAlready: number;
  /** In error, or left out though nobody has chosen that. */
  rowsSkipped: number;
  /** As chosen. */
  rowsLeftOut: number;
  /** Orders whose total is not the one in the file: placed at other prices before, or a line total that its pieces do not divide. */
  pricedOtherwise: number;
  registered: { customers: number; products: number };
  /** Of orders, where neither the file nor the user says for certain which it is. */
  assumedCurrencies: string[];
}

/** Replays orders of the past through the API. Its keys follow from their ids: however often it is run, each is placed once. */
export class Replay {
  readonly #options: ReplayOptions;
  readonly #registrar: Registrar;
  readonly #window: InFlightWindow;
  readonly #pace: ReplayPacer;
  readonly #underWay = new Set<Promise<void>>();
  readonly #done = {
    rows: 0,
    bytes: 0,
    placed: 0,
    thereAlready: 0,
    rowsSkipped: 0,
    rowsLeftOut: 0,
    pricedOtherwise: 0,
  };
  readonly #assumedCurrencies = new Set<string>();
  #failure: Error | undefined;
  #resuming: boolean;

  constructor(options: ReplayOptions) {
    this.#options = options;
    this.#registrar = new Registrar(options.api, options);
    this.#window = new InFlightWindow(options.api, options.window);
    this.#pace = new ReplayPacer(options.speed);
    this.#resuming = options.speed !== Infinity;
  }

  get done(): ReplayProgress {
    return {
      ...this.#done,
      registered: this.#registrar.registered,
      assumedCurrencies: [...this.#assumedCurrencies],
    };
  }

  /** Resolves when every order has its answer, or it was told to stop and what was in flight has. @throws UserError when the platform has gone. */
  async run(batches: AsyncIterable<OrderBatch>): Promise<void> {
    for await (const batch of batches) {
      if (this.#ended) break;
      const { order } = batch;
      const isThere = order && (await this.#turn(order));
      if (this.#ended) break;
      this.#done.rows += batch.rows;
      this.#done.bytes = batch.bytes;
      this.#done.rowsLeftOut += batch.leftOut;
      this.#skip(batch.skipped, batch.failures);
      if (!order) continue;
      if (order.isCurrencyAssumed) this.#assumedCurrencies.add(order.total.currency);
      if (isThere) this.#found(isThere, order, batch);
      else this.#start(order, batch);
    }
    await Promise.all(this.#underWay);
    if (this.#failure) throw this.#failure;
  }

  get #ended(): boolean {
    return this.#options.stop.aborted || this.#failure !== undefined;
  }

  /**
   * Resolves when the order may be placed. At a pace, what an earlier import placed is passed over without its gaps.
   * @returns the order that is there already under its id.
   */
  async #turn(order: PastOrder): Promise<PlacedOrder | undefined> {
    const { stop, api } = this.#options;
    const there = this.#resuming ? await fetchPlacedOrder(api, order.orderId) : undefined;
    this.#resuming = there !== undefined;
    if (there) this.#pace.begin(order.placedAt);
    else {
      await this.#pace.waitUntilDue(order.placedAt, stop);
      await this.#window.admit(stop);
    }
    return there;
  }

  #start(order: PastOrder, batch: OrderBatch): void {
    const work = this.#place(order, batch)
      .catch((error: unknown) => {
        this.#failure ??= error instanceof Error ? error : new Error(String(error));
      })
      .finally(() => this.#underWay.delete(work));
    this.#underWay.add(work);
  }

  async #place(order: PastOrder, batch: OrderBatch): Promise<void> {
    let isNew = false;
    try {
      const customerId = await this.#registrar.ensureRegistered(order);
      isNew = await this.#placed(order, customerId, batch);
    } catch (error) {
      this.#skip(batch.rows - batch.skipped - batch.leftOut, [{ line: batch.line, ...describeRefusal(error, order) }]);
    } finally {
      this.#window.settle(isNew);
    }
  }

  /** @returns whether it is new. @throws Refused */
  async #placed(order: PastOrder, customerId: string, batch: OrderBatch): Promise<boolean> {
    const { api, paymentMethod } = this.#options;
    const { orderId, lines, isUndone } = order;
    const body = {
      orderId,
      customerId,
      paymentMethod: isUndone ? DECLINED : paymentMethod,
      lines: lines.map(({ product, quantity, unitPrice }) => ({ productId: product.id, quantity, unitPrice })),
    };
    const reply = await api.send({ method: 'POST', path: '/orders', key: `import-${orderId}`, body });
    if (reply.status >= 400) {
      const refusal = refusalFrom(reply);
      const there = PLACED_BEFORE.has(refusal.code) ? await fetchPlacedOrder(api, orderId, 1) : undefined;
      if (!there) throw refusal;
      this.#found(there, order, batch);
      return false;
    }
    const isNew = reply.headers['idempotent-replay'] === undefined;
    this.#comparePrice(reply.body as PlacedOrder, order);
    this.#done[isNew ? 'placed' : 'thereAlready'] += 1;
    return isNew;
  }

  /** One that somebody else placed under the same id is not the file's. */
  #found(there: PlacedOrder, order: PastOrder, batch: OrderBatch): void {
    const difference = describeDifference(there, order);
    if (difference !== undefined)
      return this.#skip(batch.rows - batch.skipped - batch.leftOut, [{ line: batch.line, ...difference }]);
    this.#done.thereAlready += 1;
    this.#comparePrice(there, order);
  }

  #comparePrice({ total }: Pick<PlacedOrder, 'total'>, order: PastOrder): void {
    if (total.amount !== order.total.amount) this.#done.pricedOtherwise += 1;
  }

  #skip(rows: number, failures: RowError[]): void {
    this.#done.rowsSkipped += rows;
    for (const failure of failures) this.#options.failed(failure);
  }
}

/** Statuses that do not say whether the order was placed. */
const INCONCLUSIVE_STATUSES = [401, 403, 429, 503, 504];

/** Pays for an order that ends cancelled. */
const DECLINED = 'card-declined';

/** Refusals of an order that is there already; one of them where an earlier import sent it without its prices. */
const PLACED_BEFORE = new Set(['order-exists', 'idempotency-key-reused']);

/** Why the platform refused an order. @throws what says nothing of the order: the import cannot go on. */
function describeRefusal(error: unknown, { name }: PastOrder): Problem {
  if (!(error instanceof Refused) || INCONCLUSIVE_STATUSES.includes(error.status)) throw error;
  const { reason } = problem('order <>', name);
  return { reason: `${reason}: ${error.message}`, cause: `an order was refused (${error.code})` };
}
