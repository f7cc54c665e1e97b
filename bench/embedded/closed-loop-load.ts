import { setTimeout as sleep } from 'node:timers/promises';
import { RetryingClient } from '@tradewind/client/client.ts';
import { expectStatus, receiveStock, registerWorkload } from '@tradewind/shop/demo/register.ts';
import { countSettledOrders } from '@tradewind/shop/demo/count-settled-orders.ts';
import { fetchOutcomes, type Outcomes } from '@tradewind/shop/demo/outcomes.ts';
import { createWorkload, type OrderToPlace, type Workload, type WorkloadStep } from '@tradewind/shop/demo/workload.ts';
import type { Load, Pressure } from './load.ts';
import type { MeasuredProgram } from './measured-program.ts';

const POLL_MS = 100;

export interface LoadOptions {
  client: RetryingClient;
  run: string;
  steps: Iterator<WorkloadStep>;
  /** Called as soon as an order is acknowledged. */
  onPlaced?(orderId: string): void;
}

/** Creates a client of a measured program's API, as an operator. */
export function openClient(program: Pick<MeasuredProgram, 'origin' | 'token'>): RetryingClient {
  return new RetryingClient({
    origin: () => program.origin,
    token: () => Promise.resolve(program.token),
    retryWindowMs: 10_000,
  });
}

export interface ShopSize {
  products: number;
  customers: number;
  /** A product that is put into every order. */
  hotProduct?: string | undefined;
}

export interface ShopOptions extends Omit<LoadOptions, 'steps'>, ShopSize {
  seed: number;
}

/** Makes a load of orders with a client of its own, which `close` ends. */
export async function loadShop(
  subject: MeasuredProgram,
  { seed, products = 1_000, customers = 500, hotProduct }: Partial<ShopSize> & { seed: number },
): Promise<Load> {
  const client = openClient(subject);
  try {
    return await prepareLoad({ client, run: `b${seed}`, seed, products, customers, hotProduct });
  } catch (error) {
    await client.close();
    throw error;
  }
}

/** Creates a workload in which neither stock nor credit runs out, so that a fast program gets the same work as a slow one. */
export function createAmpleWorkload(seed: number, { products, customers }: ShopSize): Workload {
  const plan = createWorkload(seed, { products, customers, orders: 1_000_000 });
  for (const product of plan.products) product.stock = 1_000_000;
  for (const customer of plan.customers) customer.creditLimit = 2_000_000_000;
  return plan;
}

/** Registers products and customers with a program, and makes a load of orders for them. */
export async function prepareLoad({
  seed,
  products,
  customers,
  hotProduct,
  ...options
}: ShopOptions): Promise<ClosedLoopLoad> {
  const plan = createAmpleWorkload(seed, { products, customers });
  await registerWorkload(options.client, plan, options.run, () => undefined);
  const steps = hotProduct ? withProduct(plan.steps(), hotProduct) : plan.steps();
  const load = new ClosedLoopLoad({ ...options, steps });
  await load.begin();
  return load;
}

/** Puts this product into every order, in place of its first line, so that no order gets longer. */
function* withProduct(steps: Iterable<WorkloadStep>, productId: string): Generator<WorkloadStep> {
  for (const step of steps) {
    if (step.type === 'place' && !step.order.lines.some((line) => line.productId === productId))
      step.order.lines.splice(0, 1, { productId, quantity: 1 });
    yield step;
  }
}

/** Sends an order as soon as another has settled. Counts only the orders of this load. */
export class ClosedLoopLoad implements Load {
  readonly #options: LoadOptions;
  readonly #inFlight = new Set<Promise<void>>();
  #sent = 0;
  #before = 0;
  #failure: Error | undefined;
  settled = 0;
  /** How often the load has asked for the count of settled orders. */
  polls = 0;

  constructor(options: LoadOptions) {
    this.#options = options;
  }

  get unsettled(): number {
    return this.#sent - this.settled;
  }

  async begin(): Promise<void> {
    this.#before = await countSettledOrders(this.#options.client);
  }

  /** Keeps the window full for `ms`. */
  async runFor(ms: number, { window, perSecond = Infinity }: Pressure): Promise<void> {
    const [start, sentBefore] = [performance.now(), this.#sent];
    const isDue = () => (this.#sent - sentBefore) / perSecond <= (performance.now() - start) / 1_000;
    for (const until = start + ms; performance.now() < until;) {
      while (this.unsettled < window && isDue()) this.#next();
      await sleep(Math.min(POLL_MS, Math.max(1, until - performance.now())));
      await this.refresh();
    }
  }

  /** Sends orders at even distances for `ms`, and asks for no count meanwhile. */
  async runEvenly(ms: number, perSecond: number): Promise<void> {
    const start = performance.now();
    const sentBefore = this.#sent;
    for (let dueMs = 0; dueMs < ms; dueMs = (1_000 * (this.#sent - sentBefore)) / perSecond) {
      await sleep(Math.max(0, start + dueMs - performance.now()));
      this.#next();
    }
  }

  /** Sends no more orders. Resolves when all have settled. */
  async drain(withinMs: number): Promise<void> {
    await Promise.all(this.#inFlight);
    for (const until = performance.now() + withinMs; this.unsettled > 0; await this.refresh()) {
      if (performance.now() > until)
        throw new Error(`${this.unsettled} orders did not settle within ${withinMs / 1000} s`);
      await sleep(POLL_MS);
    }
  }

  async refresh(): Promise<void> {
    if (this.#failure) throw this.#failure;
    this.polls += 1;
    this.settled = (await countSettledOrders(this.#options.client)) - this.#before;
  }

  outcomesSince(time: string): Promise<Outcomes> {
    return fetchOutcomes(this.#options.client, this.#options.run, time);
  }

  close(): Promise<void> {
    return this.#options.client.close();
  }

  #next(): void {
    const { value: step, done } = this.#options.steps.next();
    if (done) throw new Error('the workload has no more orders');
    if (step.type === 'place') this.#sent += 1;
    const work = (step.type === 'place' ? this.#place(step.order) : this.#restock(step))
      .catch((error: unknown) => {
        this.#failure ??= error instanceof Error ? error : new Error(String(error));
      })
      .finally(() => this.#inFlight.delete(work));
    this.#inFlight.add(work);
  }

  async #place({ number, customerId, paymentMethod, lines }: OrderToPlace): Promise<void> {
    const { client, run } = this.#options;
    const orderId = `${run}-${number}`;
    expectStatus(
      await client.send({
        method: 'POST',
        path: '/orders',
        key: `place-${orderId}`,
        body: { orderId, customerId, paymentMethod: plainCard(paymentMethod), lines },
      }),
      [202],
    );
    this.#options.onPlaced?.(orderId);
  }

  #restock({ productId, quantity, delivery }: Extract<WorkloadStep, { type: 'restock' }>): Promise<void> {
    const { client, run } = this.#options;
    return receiveStock(client, productId, quantity, `${run}-${delivery}`);
  }
}

/**
 * Maps a payment method to a plain accepted or declined card. Slow, late and unavailable ones would measure the payment
 * provider.
 */
function plainCard(paymentMethod: string): string {
  return paymentMethod === 'card-declined' ? paymentMethod : 'card-ok';
}
