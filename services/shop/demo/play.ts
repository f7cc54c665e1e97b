import { setTimeout as sleep } from 'node:timers/promises';
import type { RetryingClient } from '@tradewind/client/client.ts';
import { expectStatus, receiveStock } from './register.ts';
import type { OrderToPlace, WorkloadStep } from './workload.ts';

export interface PlayOptions {
  client: RetryingClient;
  /** Name of this run: part of its order ids and keys. */
  run: string;
  /** The most orders that are sent and not settled. Above that, the generator waits. */
  window: number;
  /** How many times faster than their gaps say the steps are played. Default 1. */
  speed?: number;
  /** Counts this run's orders whose saga has ended. */
  settled(): Promise<number>;
  /** Called for each order that is acknowledged with a 202. */
  acknowledged(orderId: string): void;
  progress(state: { placed: number; settled: number }): void;
}

/** The statistics of a run, as its clients saw it. */
export interface PlayStatistics {
  acknowledged: number;
  /** The number of requests that were sent twice on purpose, and answered with the same order. */
  duplicates: number;
  cancelled: number;
  cancelledTooLate: number;
  restocked: number;
}

/** Plays the steps at their pace; resolves when the last answer is in. */
export async function play(steps: Iterable<WorkloadStep>, options: PlayOptions): Promise<PlayStatistics> {
  const played: PlayStatistics = { acknowledged: 0, duplicates: 0, cancelled: 0, cancelledTooLate: 0, restocked: 0 };
  const pace = createPacer(options, played);
  const underWay = new Set<Promise<void>>();
  let failure: Error | undefined;
  for (const step of steps) {
    await pace(step);
    if (failure) break;
    const work = (step.type === 'place' ? place(step.order, options, played) : restock(step, options, played))
      .catch((error: unknown) => {
        failure ??= error instanceof Error ? error : new Error(String(error));
      })
      .finally(() => underWay.delete(work));
    underWay.add(work);
  }
  await Promise.all(underWay);
  if (failure) throw failure;
  return played;
}

/** Keeps the gaps between steps, and waits while too many orders are unsettled. */
function createPacer({ window, speed = 1, settled: ask, progress }: PlayOptions, played: PlayStatistics) {
  let due = Date.now();
  let sent = 0;
  let settled = 0;
  let asked = 0;
  const look = async () => {
    asked = Date.now();
    settled = await ask().catch(() => settled);
    progress({ placed: played.acknowledged, settled });
  };
  return async ({ type, gapMs }: WorkloadStep) => {
    due = Math.max(due + gapMs / speed, Date.now() - 50);
    const waitMs = due - Date.now();
    if (waitMs > 0) await sleep(waitMs);
    if (Date.now() - asked > 200) await look();
    while (sent - settled >= window) {
      await sleep(60);
      await look();
    }
    if (type === 'place') sent += 1;
  };
}

async function place(
  order: OrderToPlace,
  { client, run, acknowledged }: PlayOptions,
  played: PlayStatistics,
): Promise<void> {
  const orderId = `${run}-${order.number}`;
  const { customerId, paymentMethod, lines } = order;
  const request = {
    method: 'POST',
    path: '/orders',
    key: `place-${orderId}`,
    body: { orderId, customerId, paymentMethod, lines },
  };
  const twin = order.duplicate === 'at-once' ? client.send(request) : undefined;
  const reply = await client.send(request);
  expectStatus(reply, [202]);
  played.acknowledged += 1;
  acknowledged(orderId);
  const second = order.duplicate === 'later' ? client.send(request) : twin;
  if (second) expectSameAnswer(await second, reply, played);
  if (order.cancelAfterMs !== undefined) await cancel(orderId, order.cancelAfterMs, client, played);
}

function expectSameAnswer(
  second: { status: number; body: unknown },
  first: { status: number; body: unknown },
  played: PlayStatistics,
): void {
  if (second.status !== first.status || JSON.stringify(second.body) !== JSON.stringify(first.body))
    throw new Error(`a duplicate submission was answered otherwise: ${JSON.stringify(second.body)}`);
  played.duplicates += 1;
}

async function cancel(orderId: string, afterMs: number, client: RetryingClient, played: PlayStatistics): Promise<void> {
  await sleep(afterMs);
  const reply = await client.send({
    method: 'POST',
    path: `/orders/${orderId}/cancel`,
    key: `cancel-${orderId}`,
    body: {},
  });
  expectStatus(reply, [200, 202, 409]);
  if (reply.status === 409) played.cancelledTooLate += 1;
  else played.cancelled += 1;
}

async function restock(
  step: Extract<WorkloadStep, { type: 'restock' }>,
  { client, run }: PlayOptions,
  played: PlayStatistics,
): Promise<void> {
  await receiveStock(client, step.productId, step.quantity, `${run}-${step.delivery}`);
  played.restocked += 1;
}
