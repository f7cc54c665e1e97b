import type { Clock } from '@tradewind/chassis/clock.ts';
import type { OrderView } from '../domain/order-view.ts';
import type { VersionWaiters } from '../messaging/version-waiters.ts';
import type { ReadModel } from '../read-model/port.ts';

/** The polling interval of a waiting read. It must poll, since it is not woken if another process folds the order. */
const POLL_INTERVAL_MS = 50;

export interface VersionWaitParts {
  model: Pick<ReadModel, 'order'>;
  arrivals: VersionWaiters;
  clock: Clock;
}

/**
 * Waits until the read model has an order at `version` or later, and returns it.
 * @param until epoch milliseconds
 * @returns undefined if the model did not have it in time
 */
export async function waitForVersion(
  { model, arrivals, clock }: VersionWaitParts,
  { orderId, version, until }: { orderId: string; version: number; until: number },
): Promise<OrderView | undefined> {
  for (;;) {
    const expected = arrivals.add(orderId, version);
    try {
      const order = await model.order(orderId);
      if (order && order.version >= version) return order;
      const left = until - clock.now();
      if (left <= 0) return undefined;
      await clock.sleep(Math.min(left, POLL_INTERVAL_MS), expected.signal);
    } finally {
      expected.cancel();
    }
  }
}
