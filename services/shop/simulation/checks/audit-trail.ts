import { decodeEventName } from '@tradewind/contracts/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { orderStatuses, type OrderView } from '@tradewind/order-history/domain/order-view.ts';
import { streamKindByEvent } from '@tradewind/order-history/domain/order-stream.ts';
import type { ReadModel } from '@tradewind/order-history/read-model/port.ts';
import type { Simulation } from '@tradewind/simulation/runtime/simulation.ts';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';

/**
 * Checks that each event of an order is in its audit trail once, and each order is counted once. It compares with the
 * event stores, since a second fold of the log would repeat any bug in the fold.
 */
export async function checkAuditTrail(simulation: Simulation, model: ReadModel): Promise<Breach[]> {
  const { orders } = await model.list({}, undefined, 1_000);
  const lost = listLostOrders(simulation);
  const trails = await Promise.all([...orders, ...lost].map(({ orderId }) => model.audit(orderId)));
  const shown = Map.groupBy(
    trails.flat().flatMap(({ entries }) => entries),
    ({ id }) => id,
  );
  return [
    ...checkTrails(simulation, (id) => shown.get(id)?.length ?? 0),
    ...checkCounts([...orders, ...lost], (await model.counts()).orders),
  ];
}

/**
 * Lists the orders that a restore has lost and the recovery has cancelled. They have an audit trail and are counted,
 * but the list of orders does not show them.
 */
function listLostOrders({ durable }: Simulation): Pick<OrderView, 'orderId' | 'status'>[] {
  return [...durable.of('orders').store.streams.values()].flatMap(([first]) =>
    first && decodeEventName(first) === 'OrderCancelled' ? [{ orderId: first.correlationid, status: 'cancelled' }] : [],
  );
}

function* checkTrails({ durable, system }: Simulation, times: (id: string) => number): Iterable<Breach> {
  for (const { events } of system.services.map(({ name }) => durable.of(name).store))
    for (const {
      event: { id, subject, streamversion, ...event },
    } of events)
      if (concernsOrder(event) && times(id) !== 1)
        yield {
          invariant: 'audit-trail-complete',
          subject,
          detail: `version ${streamversion} (${event.type}) is in the trail ${times(id)} times`,
        };
}

function* checkCounts(
  orders: Pick<OrderView, 'status'>[],
  counted: Record<OrderView['status'], number>,
): Iterable<Breach> {
  for (const status of orderStatuses) {
    const are = orders.filter((order) => order.status === status).length;
    if (counted[status] !== are)
      yield {
        invariant: 'counts-match-orders',
        subject: status,
        detail: `${counted[status]} are counted, ${are} are there`,
      };
  }
}

function concernsOrder(event: Pick<Envelope, 'type'>): boolean {
  const name = decodeEventName(event);
  return name !== undefined && streamKindByEvent[name] !== 'none';
}
