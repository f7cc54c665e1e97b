import { Problem, type Envelope, type RouteContext, type RouteRequest } from 'tradewind';
import { isPlaced, type Order, type OrderRow } from '../domain/order.ts';
import { orderView } from '../views/orders.ts';
import { maySee } from './callers.ts';
import { newerEvents } from './newer-events.ts';
import { plainReads, type PlainReadOutcome } from './plain-reads.ts';

/** The longest time that a read without `minVersion` spends on asking orders and on waiting for what it reports. */
export const CATCH_UP_MS = 500;
/** While orders is down or refuses, a read waits up to this long for an order to appear in the view. */
const GRACE_MS = 250;
/** An orders service that is only slow still accepts orders, and the view may be as slow. So that case gets more time. */
const SLOW_GRACE_MS = 2_000;

/** The parts that `readOrder` uses. */
export const orderSources = [orderView, newerEvents, plainReads] as const;

type Context = RouteContext<(typeof orderSources)[number]>;
export type OrderRequest = RouteRequest<{ orderId: string }, { minVersion?: number | undefined }>;

export interface ShownOrder {
  order: Order;
  /** Events that `order` shows although the view lacks them. */
  ahead: Envelope[];
}

interface PlainRead {
  outcome: PlainReadOutcome;
  order: OrderRow | undefined;
  ahead?: Envelope[];
}

/**
 * Reads an order as the caller may see it: at `minVersion` or later if that is given, otherwise as current as in the
 * service orders. Another customer's order gets the same answer, after the same steps, as one that does not exist.
 * @throws Problem `order-unknown` · `read-model-behind`
 */
export async function readOrder(request: OrderRequest, context: Context): Promise<ShownOrder> {
  const [{ orderId }, { minVersion }] = [request.params, request.query];
  if (minVersion !== undefined) {
    const order = await unlessBehind(context.use(orderView).get(orderId, { until: isAt(minVersion) }));
    return isPlaced(order) ? { order, ahead: [] } : refuseBehind(minVersion);
  }
  const { outcome, order, ahead = [] } = await readCurrent(request, context);
  context.use(plainReads)(outcome);
  if (!isPlaced(order)) throw new Problem('order-unknown', `There is no order ${orderId}.`);
  return { order, ahead };
}

/**
 * Reads an order's current state. A settled order is final, so its view is current. For any other order, the orders
 * service reports which events the view lacks. The read first waits for the view to catch up, so that the order list
 * and the saga's state agree with the response. If that takes too long, the read folds the missing events itself
 * instead of failing.
 */
async function readCurrent(request: OrderRequest, context: Context): Promise<PlainRead> {
  const view = await context.use(orderView).get(request.params.orderId);
  if (!isPlaced(view)) return askOrders(request, context, undefined);
  return view.status === 'placed' ? askOrders(request, context, view) : { outcome: 'settled', order: view };
}

async function askOrders(request: OrderRequest, { use, now }: Context, view: Order | undefined): Promise<PlainRead> {
  const { params, caller, traceparent } = request;
  const { orderId } = params;
  const began = now();
  const waitFor = (version: number, deadline: number) =>
    unlessBehind(use(orderView).get(orderId, { until: isAt(version), deadline }));
  const deadline = endOfWait(request, began, CATCH_UP_MS);
  const newer = await use(newerEvents)({ orderId, after: view?.version ?? 0, deadline, traceparent });
  const current = foldAhead(view, newer);
  if (!current) {
    const graceMs = now() - began > GRACE_MS ? SLOW_GRACE_MS : GRACE_MS;
    return { outcome: 'unchecked', order: await waitFor(1, endOfWait(request, began, graceMs)) };
  }
  const { order, ahead } = current;
  if (!isPlaced(order) || !maySee(caller, order)) return { outcome: 'current', order: undefined };
  if (ahead.length === 0) return { outcome: 'current', order };
  const arrived = await waitFor(order.version, deadline);
  return arrived ? { outcome: 'waited', order: arrived } : { outcome: 'folded', order, ahead };
}

/** Returns when a wait ends. Half of the caller's time is left for the response, so that the wait does not become a timeout. */
export function endOfWait({ deadline }: Pick<OrderRequest, 'deadline'>, began: number, waitMs: number): number {
  return Math.ceil(began + Math.min(waitMs, (deadline - began) / 2));
}

/** Resolves with undefined if a read has waited in vain for its view. */
export function unlessBehind<Result>(read: Promise<Result>): Promise<Result | undefined> {
  return read.catch((error: Error & { code?: string }) =>
    error.code === 'view-behind' ? undefined : Promise.reject(error),
  );
}

export function refuseBehind(version: number | undefined): never {
  throw new Problem('read-model-behind', `The view of this order is not at version ${version} yet.`);
}

function isAt(version: number): (row: OrderRow | undefined) => boolean {
  return (row) => isPlaced(row) && row.version >= version;
}

/** @returns undefined if orders has not answered, or this release cannot read one of the events */
function foldAhead(view: OrderRow | undefined, ahead: Envelope[] | undefined) {
  try {
    return ahead && { order: ahead.reduce((row, event) => orderView.evolve(row, event), view), ahead };
  } catch {
    return undefined;
  }
}
