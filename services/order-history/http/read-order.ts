import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import type { RouteRequest } from '@tradewind/chassis/http/route.ts';
import { Problem, type Caller } from 'tradewind';
import type { OrderView } from '../domain/order-view.ts';
import { viewAhead } from '../domain/read-ahead.ts';
import type { RecordedEvent } from '../domain/recorded-event.ts';
import type { PlainReadOutcome, ReadMetrics } from './metrics.ts';
import { fetchNewerEvents } from './newer-events.ts';
import { waitForVersion, type VersionWaitParts } from './wait-for-version.ts';

/** The longest time that a read without `minVersion` spends on asking orders and on waiting for what it reports. */
const CATCH_UP_MS = 500;
/**
 * While the orders service is down or refuses, a read waits this long for an order to appear in the view before it reports
 * the order as unknown.
 */
const GRACE_MS = 250;

export interface ReadOrderParts extends VersionWaitParts {
  /** The client for the service orders; undefined if its address is not configured. */
  http: HttpClient | undefined;
  readTimeoutMs: number;
  metrics: ReadMetrics;
}

export interface OrderRead extends Pick<RouteRequest, 'deadline' | 'caller' | 'traceparent'> {
  orderId: string;
  minVersion: number | undefined;
}

export interface ShownOrder {
  order: OrderView;
  /** Events that `order` shows although the read model lacks them. */
  ahead: RecordedEvent[];
}

interface PlainRead {
  outcome: PlainReadOutcome;
  order: OrderView | undefined;
  ahead?: RecordedEvent[];
}

/**
 * Reads an order as the caller may see it: at `minVersion` or later if that is given, otherwise as current as in the
 * service orders.
 * @throws Problem `order-unknown` · `read-model-behind`
 */
export async function readOrder(all: ReadOrderParts, read: OrderRead): Promise<ShownOrder> {
  const model = { order: async (id: string) => visibleTo(read.caller, await all.model.order(id)) };
  const parts = { ...all, model };
  if (read.minVersion !== undefined) return { order: await readAtVersion(parts, read, read.minVersion), ahead: [] };
  const { outcome, order, ahead = [] } = await readCurrent(parts, read);
  parts.metrics.countPlainRead(outcome);
  if (!order) throw new Problem('order-unknown', `There is no order ${read.orderId}.`);
  return { order, ahead };
}

async function readAtVersion(
  parts: ReadOrderParts,
  { orderId, deadline, traceparent }: OrderRead,
  version: number,
): Promise<OrderView> {
  const began = parts.clock.now();
  const until = Math.min(began + parts.readTimeoutMs, deadline);
  const order = await waitForVersion(parts, { orderId, version, until });
  parts.metrics.observeWait({ ms: parts.clock.now() - began, outcome: order ? 'shown' : 'behind', traceparent });
  if (order) return order;
  throw new Problem('read-model-behind', `The view of this order is not at version ${version} yet.`, {
    headers: { 'retry-after': '1' },
  });
}

/**
 * Reads an order's current state. A settled order is final, so its view is current. For any other order, the orders
 * service reports which events the view lacks. The read first waits for the view to catch up, so that the order list
 * and the saga's state agree with the response. If that takes too long, the read folds the missing events itself
 * instead of failing.
 */
async function readCurrent(parts: ReadOrderParts, read: OrderRead): Promise<PlainRead> {
  const { orderId, caller, traceparent } = read;
  const view = await parts.model.order(orderId);
  if (view && view.status !== 'placed') return { outcome: 'settled', order: view };
  const began = parts.clock.now();
  // Half of the caller's time is left for the response, so that the wait does not become a timeout.
  const endOf = (waitMs: number) => began + Math.min(waitMs, (read.deadline - began) / 2);
  const until = endOf(CATCH_UP_MS);
  const query = { orderId, after: view?.version ?? 0, deadline: Math.ceil(until), traceparent };
  const newer = parts.http && (await fetchNewerEvents(parts.http, query));
  if (!newer) {
    const graceUntil = endOf(graceAfter(parts.clock.now() - began, parts));
    const order = await waitForVersion(parts, { orderId, version: 1, until: graceUntil });
    return { outcome: 'unchecked', order };
  }
  const current = visibleTo(caller, viewAhead(view, newer));
  if (!current || newer.length === 0) return { outcome: 'current', order: current };
  const order = await waitForVersion(parts, { orderId, version: current.version, until });
  return order ? { outcome: 'waited', order } : { outcome: 'folded', order: current, ahead: newer };
}

/** An orders service that is only slow still accepts orders, and the view may be as slow. So that case gets more time. */
function graceAfter(askedForMs: number, { readTimeoutMs }: ReadOrderParts): number {
  return askedForMs > GRACE_MS ? readTimeoutMs : GRACE_MS;
}

/**
 * Hides an order from other customers. It gives the same answer, after the same steps, as an order that does not exist.
 */
function visibleTo(caller: Caller, order: OrderView | undefined): OrderView | undefined {
  return caller.role === 'customer' && order?.customerId !== caller.customerId ? undefined : order;
}
