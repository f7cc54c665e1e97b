import { refusalFrom, Refused, type OperatorApi } from '@tradewind/cli/index.ts';
import { splitOrder, type OrderBatch, type PastOrder, type RowError } from './assemble-orders.ts';
import { InFlightWindow, type CreditHold } from './in-flight-window.ts';
import { OrderFollower } from './order-follower.ts';
import { Outcomes, type Outcome, type OutcomeCounts } from './outcomes.ts';
import { describeDifference, fetchPlacedOrder, type PlacedOrder } from './placed-order.ts';
import { problem, type Problem } from './problem.ts';
import { Registrar, type Account, type RegistrationDefaults } from './registrar.ts';
import { ReplayPacer } from './replay-pacer.ts';

export interface ReplayOptions extends RegistrationDefaults {
  api: OperatorApi;
  /** The factor by which the replay is faster than the original; Infinity for as fast as the platform allows. */
  speed: number;
  /** The most orders that are unsettled at a time. */
  window: number;
  paymentMethod: string;
  /** How long to wait for the next order to settle after the last was placed, in milliseconds. */
  wait: number;
  stop: AbortSignal;
  failed(failure: RowError): void;
}

/** The progress of an import so far. */
export interface ReplayProgress extends OutcomeCounts {
  rows: number;
  /** The number of bytes of the file that were read. */
  bytes: number;
  placed: number;
  /** The number of orders that already existed, just as the file has them. */
  thereAlready: number;
  /** The number of rows that had an error, or were left out although no flag asked for that. */
  rowsSkipped: number;
  /** The number of rows that were left out because a flag asked for that. */
  rowsLeftOut: number;
  /**
   * The number of orders whose total differs from the file's: they were placed at other prices before, or a line total
   * is not divisible by its quantity.
   */
  pricedOtherwise: number;
  registered: { customers: number; products: number };
  /** The currencies that were guessed, because neither the file nor the user states them. */
  assumedCurrencies: string[];
}

/** An order, or a part of one, that the platform has accepted as the file has it. */
interface Accepted {
  isNew: boolean;
  /** The amount that the platform charges, in minor units. */
  amount: number;
}

/**
 * Replays past orders through the API. Its idempotency keys are derived from the orders' ids, so each is placed once,
 * however often it is run.
 */
export class Replay {
  readonly #options: ReplayOptions;
  readonly #registrar: Registrar;
  readonly #window: InFlightWindow;
  readonly #pace: ReplayPacer;
  readonly #follower: OrderFollower;
  readonly #outcomes = new Outcomes();
  /** Aborted by the user, or by a failure. */
  readonly #ended: AbortSignal;
  readonly #failed = new AbortController();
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
  #resuming: boolean;

  constructor(options: ReplayOptions) {
    this.#options = options;
    this.#registrar = new Registrar(options.api, options);
    this.#window = new InFlightWindow(options.window);
    this.#ended = AbortSignal.any([options.stop, this.#failed.signal]);
    this.#follower = new OrderFollower(options.api, this.#ended, options.revolving ?? false);
    this.#pace = new ReplayPacer(options.speed);
    this.#resuming = options.speed !== Infinity;
  }

  get done(): ReplayProgress {
    return {
      ...this.#done,
      ...this.#outcomes.counts,
      registered: this.#registrar.registered,
      assumedCurrencies: [...this.#assumedCurrencies],
    };
  }

  /**
   * Resolves when every order has settled, the timeout for that has passed, or the replay was stopped.
   * @throws UserError when the platform is unreachable.
   */
  async run(batches: AsyncIterable<OrderBatch>): Promise<void> {
    try {
      for await (const batch of batches) {
        if (batch.order) await this.#turn(batch.order);
        if (this.#ended.aborted) break;
        this.#start(batch);
      }
    } catch (error) {
      this.#failed.abort(error);
    }
    this.#follower.limitPatience(this.#options.wait);
    await this.#window.drain();
    this.#failed.signal.throwIfAborted();
  }

  /**
   * Waits until an order is due. When a paced replay resumes, it does not pause for orders that an earlier import
   * placed.
   */
  async #turn(order: PastOrder): Promise<void> {
    this.#resuming &&= (await fetchPlacedOrder(this.#options.api, order.orderId)) !== undefined;
    if (this.#resuming) this.#pace.begin(order.placedAt);
    else await this.#pace.waitUntilDue(order.placedAt, this.#ended);
    await this.#window.admit(this.#claim(order));
  }

  /**
   * Returns the credit that an order holds while in flight. The limit applies only to revolving credit: other credit is
   * not freed when an order is paid, so waiting for it is useless.
   */
  #claim({ customer, total: { amount, currency } }: PastOrder): CreditHold {
    const limit = this.#options.revolving ? this.#registrar.creditLimit(currency).amount : Infinity;
    return { account: `${currency} ${customer.id}`, amount, limit };
  }

  #start(batch: OrderBatch): void {
    const { order, line, rows, skipped, leftOut } = batch;
    this.#done.rows += rows;
    this.#done.bytes = batch.bytes;
    this.#done.rowsLeftOut += leftOut;
    this.#skip(skipped, batch.failures);
    if (!order) return;
    if (order.isCurrencyAssumed) this.#assumedCurrencies.add(order.total.currency);
    const work = this.#place(order, line)
      .catch((error: unknown) => describeRefusal(error, order))
      .then((wrong) => wrong && this.#skip(rows - skipped - leftOut, [{ line, ...wrong }]))
      .catch((error: unknown) => this.#failed.abort(error));
    this.#window.add(work, this.#claim(order));
  }

  /**
   * Places the parts of an order one after the other, and follows each to its end.
   * @returns a problem if a different order has its id.
   * @throws Refused
   */
  async #place(order: PastOrder, line: number): Promise<Problem | undefined> {
    const account = await this.#registrar.ensureRegistered(order);
    const outcomes: Outcome[] = [];
    let [isNew, amount] = [false, 0];
    for (const part of splitOrder(order)) {
      const accepted = await this.#send(part, account);
      if ('cause' in accepted) return accepted;
      isNew ||= accepted.isNew;
      amount += accepted.amount;
      outcomes.push(await this.#follow(part, accepted, account));
    }
    this.#done[isNew ? 'placed' : 'thereAlready'] += 1;
    if (amount !== order.total.amount) this.#done.pricedOtherwise += 1;
    this.#outcomes.add(order, line, outcomes);
    return undefined;
  }

  /**
   * Sends one order. If a different order already exists under its id, that is returned as a problem.
   * @throws Refused
   */
  async #send(order: PastOrder, { customerId }: Account): Promise<Accepted | Problem> {
    const { api, paymentMethod } = this.#options;
    const { orderId, lines, isUndone } = order;
    const body = {
      orderId,
      customerId,
      paymentMethod: isUndone ? DECLINED : paymentMethod,
      lines: lines.map(({ product, quantity, unitPrice }) => ({ productId: product.id, quantity, unitPrice })),
    };
    const reply = await api.send({ method: 'POST', path: '/orders', key: `import-${orderId}`, body });
    if (reply.status < 400)
      return {
        isNew: reply.headers['idempotent-replay'] === undefined,
        amount: (reply.body as PlacedOrder).total.amount,
      };
    const refusal = refusalFrom(reply);
    const there = PLACED_BEFORE.has(refusal.code) ? await fetchPlacedOrder(api, orderId, 1) : undefined;
    if (!there) throw refusal;
    return describeDifference(there, order) ?? { isNew: false, amount: there.total.amount };
  }

  /**
   * Follows an order to its outcome. One that cannot be read was still placed: it counts as open, and the import ends.
   */
  async #follow({ orderId }: PastOrder, { isNew }: Accepted, { creditLimit }: Account): Promise<Outcome> {
    const order = await this.#follower.follow(orderId, isNew).catch((error: unknown) => void this.#failed.abort(error));
    if (order?.status === 'cancelled') return { status: 'cancelled', reason: order.reason ?? 'unknown', creditLimit };
    return { status: order === undefined || order.status === 'placed' ? 'open' : 'confirmed' };
  }

  #skip(rows: number, failures: RowError[]): void {
    this.#done.rowsSkipped += rows;
    for (const failure of failures) this.#options.failed(failure);
  }
}

/** Statuses that do not say whether the order was placed. */
const INCONCLUSIVE_STATUSES = [401, 403, 429, 503, 504];

/** The payment method for an order that must end cancelled. */
const DECLINED = 'card-declined';

/**
 * The problem codes for an order that already exists. `idempotency-key-reused` occurs if an earlier import sent the
 * order without its prices.
 */
const PLACED_BEFORE = new Set(['order-exists', 'idempotency-key-reused']);

/**
 * Describes why the platform refused an order.
 * @throws any error that is not about this order, since the import cannot go on.
 */
function describeRefusal(error: unknown, { name }: PastOrder): Problem {
  if (!(error instanceof Refused) || INCONCLUSIVE_STATUSES.includes(error.status)) throw error;
  const { reason } = problem('order <>', name);
  return { reason: `${reason}: ${error.message}`, cause: `an order was refused (${error.code})` };
}
