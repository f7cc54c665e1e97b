import type { Clock } from '@tradewind/chassis/clock.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { Limits } from '@tradewind/core/workers/limits.ts';
import type { Retries } from '@tradewind/core/workers/retries.ts';
import { contract, id, on, post, saga, service, worker, z } from 'tradewind';
import { SystemTestBed, type Replica } from '../../harness/system-test-bed.ts';

const POLL_MS = 30_000;

export const order = z.object({ orderId: id });
export type Order = z.infer<typeof order>;

export const carrier = contract('carrier', {
  commands: { Ship: order, Recall: order },
  events: { Shipped: order, Recalled: order },
});
export const billing = contract('billing', { commands: { Bill: order }, events: { Billed: order } });
export const orders = contract('orders', { events: { Placed: order } });

const ordering = saga(orders, 'order', { input: order, id: 'orderId', started: orders.Placed })
  .step(carrier.Ship, { done: carrier.Shipped })
  .undo(carrier.Recall, { done: carrier.Recalled })
  .step(billing.Bill, { done: billing.Billed, mayStay: true });

export const ordersService = service(orders, [post('/orders', ordering), post('/orders/{id}/cancel', ordering.cancel)]);
export const billingService = service(billing, [worker(billing.Bill, { run: billing.Billed })]);

/** A saga that ships and bills each order, with a provider that a test can take down. */
export class CarrierBed extends SystemTestBed {
  /** The calls that the provider has got, in order. */
  readonly calls: (Order & { at: number; isDone: boolean })[] = [];
  /** Returns the error of a call, if it is to fail. */
  fails: (orderId: string) => Error | undefined = () => undefined;
  takesMs = 0;
  #api: Replica | undefined;

  /** Most of the time of a test of hours would go into idle polls. They are rare here, and wakeups do their work. */
  constructor() {
    super();
    const { clock } = this;
    const polling: Clock = {
      now: () => clock.now(),
      elapsed: () => clock.elapsed(),
      after: (ms, task) => clock.after(Math.max(ms, POLL_MS), task),
      sleep: (ms, signal) => clock.sleep(Math.max(ms, POLL_MS), signal),
    };
    Object.assign(clock, { polling });
  }

  goDown(): void {
    this.fails = () => new Error('the carrier answers 503');
  }

  comeBack(): void {
    this.fails = () => undefined;
  }

  async callProvider({ orderId }: Order): Promise<void> {
    const error = this.fails(orderId);
    this.calls.push({ orderId, at: this.clock.now(), isDone: !error });
    if (this.takesMs > 0) await this.clock.sleep(this.takesMs);
    if (error) throw error;
  }

  carrierService(options: { retries?: Retries; limits?: Limits<Order>; deadline?: '15m' } = {}): DeclaredService {
    return service(carrier, [
      worker(carrier.Ship, { ...options, run: (data) => this.callProvider(data).then(() => carrier.Shipped(data)) }),
      worker(carrier.Recall, { run: carrier.Recalled }),
    ]);
  }

  /** A service that tells the provider of each order, and for which no saga waits. */
  reactingService(retries?: Retries): DeclaredService {
    const tell = on(orders.Placed, { from: 'beginning' }).run((data) => this.callProvider(data), { retries });
    return service(contract('mails', {}), [tell]);
  }

  /** Starts the saga's service and the billing. */
  async open(): Promise<{ bills: Replica }> {
    const bills = await this.start(billingService);
    this.#api = await this.start(ordersService);
    return { bills };
  }

  async place(count: number, prefix = 'o'): Promise<void> {
    for (let n = 0; n < count; n += 1)
      await this.request(this.#api!, 'POST /orders', { body: { orderId: `${prefix}${n}` } });
  }

  async cancel(orderId: string): Promise<void> {
    await this.request(this.#api!, `POST /orders/${orderId}/cancel`);
  }

  /** Counts the sagas that have ended, by their outcome. */
  get outcomes(): Record<string, number> {
    const ended = this.stored('orders').filter(({ type }) => type.includes('saga-ended'));
    const groups = Map.groupBy(ended, ({ data }) => (data as { outcome: string }).outcome);
    return Object.fromEntries([...groups].map(([outcome, { length }]) => [outcome, length]));
  }

  /** Counts the messages of a queue, and the rows of its backlog. */
  async depthOf(queue = 'carrier.ship'): Promise<{ waiting: number; dead: number }> {
    const { ready, unsettled, retrying, dead } = (await this.#api!.ports.tasks!.depths()).find(
      (each) => each.queue === queue,
    )!;
    const rows = this.memory.of(queue.replace(/\..*/, '')).store.backlogs.get(queue)?.rows.size ?? 0;
    return { waiting: ready! + unsettled! + retrying! + rows, dead: dead! };
  }
}
