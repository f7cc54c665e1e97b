import { setTimeout as sleep } from 'node:timers/promises';
import { RetryingClient, type ClientReply, type ClientRequest, type Transport } from '@tradewind/client/client.ts';
import type { OrderToPlace, WorkloadStep, Workload } from '../demo/workload.ts';
import type { Attempt } from './attempts.ts';
import { shopApi, type OrderApi } from './order-api.ts';

/** Every tenth client gives up at the first failure, and does not learn the outcome of its order. */
const IMPATIENT_EVERY = 10;

export interface LoadOptions {
  origin(): string;
  token(): Promise<string>;
  plan: Workload;
  /** Default: the shop's. */
  api?: OrderApi;
  /** Prefix of the order ids. */
  run: string;
  perSecond: number;
  /** How long patient clients keep retrying during an outage, in ms. */
  persist: number;
  /** Connection settings: one client for each, used in turn. Default: one client that keeps its connections. */
  transports?: Partial<Transport>[];
}

/** Sends orders at a steady rate, whether earlier ones were answered or not. */
export class OpenLoopLoad {
  readonly attempts: Attempt[] = [];
  /** Errors that must never happen. The clients continued after them. */
  readonly anomalies: string[] = [];
  readonly #options: LoadOptions;
  readonly #api: OrderApi;
  readonly #patient: RetryingClient[];
  readonly #impatient: RetryingClient;
  readonly #underWay = new Set<Promise<void>>();
  #running: Promise<void> | undefined;
  #over = false;

  constructor(options: LoadOptions) {
    this.#options = options;
    this.#api = options.api ?? shopApi;
    const { origin, token, persist, transports = [{}] } = options;
    this.#patient = transports.map(
      (transport) => new RetryingClient({ origin, token, retryWindowMs: persist, transport }),
    );
    this.#impatient = new RetryingClient({ origin, token, retryWindowMs: 0 });
  }

  /** The number of retries, by the preceding error or status. */
  get resends(): Record<string, number> {
    const all: Record<string, number> = {};
    for (const client of this.#patient)
      for (const [cause, times] of client.resends) all[cause] = (all[cause] ?? 0) + times;
    return all;
  }

  start(): void {
    this.#running = this.#run();
  }

  /** Sends no more orders. Resolves when the last was answered, or its client has given up. */
  async stop(): Promise<void> {
    this.#over = true;
    await this.#running;
    await Promise.all(this.#underWay);
    await Promise.all([...this.#patient, this.#impatient].map((client) => client.close()));
  }

  async #run(): Promise<void> {
    const { plan, perSecond } = this.#options;
    let due = Date.now();
    for (const step of plan.steps()) {
      if (this.#over) return;
      if (step.type === 'place') {
        due += 1_000 / perSecond;
        await sleep(Math.max(0, due - Date.now()));
      }
      this.#begin(step);
    }
    throw new Error('the load ran out of orders');
  }

  #begin(step: WorkloadStep): void {
    const work = (step.type === 'place' ? this.#place(step.order) : this.#restock(step))
      .catch((error: unknown) => void this.anomalies.push(error instanceof Error ? error.message : String(error)))
      .finally(() => this.#underWay.delete(work));
    this.#underWay.add(work);
  }

  async #place(order: OrderToPlace): Promise<void> {
    const patient = order.number % IMPATIENT_EVERY !== 0;
    const { request, attempt } = this.#request(order);
    const client = patient ? this.#of(order.number) : this.#impatient;
    const send = (): Promise<ClientReply | undefined> => client.send(request).catch(() => undefined);
    const twin = patient && order.duplicate === 'at-once' ? send() : undefined;
    const reply = await send();
    attempt.outcome = outcomeOf(reply);
    attempt.tries = reply?.tries;
    if (attempt.outcome === 'acknowledged') attempt.acknowledgedAt = Date.now();
    else if (patient || attempt.outcome === 'refused')
      this.anomalies.push(`${attempt.orderId}: ${describeReply(reply)}`);
    if (!patient) return;
    await this.#afterwards(order, attempt, { reply, second: order.duplicate === 'later' ? await send() : await twin });
  }

  async #afterwards(
    order: OrderToPlace,
    attempt: Attempt,
    { reply, second }: { reply: ClientReply | undefined; second: ClientReply | undefined },
  ): Promise<void> {
    if (second && describeReply(second) !== describeReply(reply))
      this.anomalies.push(`${attempt.orderId}: a duplicate was answered otherwise: ${describeReply(second)}`);
    if (order.cancelAfterMs !== undefined) await this.#cancel(attempt.orderId, order.cancelAfterMs);
  }

  #of(number: number): RetryingClient {
    const client = this.#patient[number % this.#patient.length];
    if (!client) throw new Error('no transport is given');
    return client;
  }

  #request(order: OrderToPlace): { request: ClientRequest; attempt: Attempt } {
    const orderId = `${this.#options.run}-${order.number}`;
    const attempt: Attempt = { orderId, at: Date.now(), outcome: 'waiting' };
    this.attempts.push(attempt);
    return {
      attempt,
      request: {
        method: 'POST',
        path: this.#api.path,
        key: `place-${orderId}`,
        body: this.#api.toBody(orderId, order),
      },
    };
  }

  async #cancel(orderId: string, afterMs: number): Promise<void> {
    await sleep(afterMs);
    const reply = await this.#of(0).send({
      method: 'POST',
      path: `${this.#api.path}/${orderId}/cancel`,
      key: `cancel-${orderId}`,
      body: {},
    });
    if (![200, 202, 409].includes(reply.status)) this.anomalies.push(`cancelling ${orderId}: ${describeReply(reply)}`);
  }

  #restock({ productId, quantity, delivery }: Extract<WorkloadStep, { type: 'restock' }>): Promise<void> {
    return this.#api.restock(this.#of(0), productId, quantity, `${this.#options.run}-${delivery}`);
  }
}

/** Classifies a client's reply. Without a clear rejection, the outcome of the order is unknown. */
function outcomeOf(reply: ClientReply | undefined): Attempt['outcome'] {
  if (reply?.status === 202) return 'acknowledged';
  return !reply || reply.status >= 500 || reply.status === 429 ? 'unknown' : 'refused';
}

function describeReply(reply: ClientReply | undefined): string {
  return reply ? `${reply.status} ${JSON.stringify(reply.body)}` : 'no answer';
}
