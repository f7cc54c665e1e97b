import type { CustomerEvent, EventOf } from '@tradewind/contracts/catalogue.ts';
import { decodeEvent } from '@tradewind/contracts/codec.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { foldOf } from '@tradewind/core/state/fold.ts';
import { availableCredit as creditOf, customer, type Customer } from '@tradewind/customers/domain/customer.ts';
import { evolveProduct, movementsOf } from '@tradewind/inventory/domain/movements.ts';
import { availableUnits as stockOf, type Product, type ProductEvent } from '@tradewind/inventory/domain/product.ts';
import type { ReservationEvent } from '@tradewind/inventory/domain/reservation.ts';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';
import type { Simulation } from '@tradewind/simulation/runtime/simulation.ts';

const invariant = 'rejections-are-just';

/**
 * Checks that no order was refused credit or stock that was available at that moment, which correct sums would not
 * show.
 */
export function* checkRejections(simulation: Simulation): Iterable<Breach> {
  yield* checkCreditRejections(simulation);
  yield* checkStockRejections(simulation);
}

function* checkCreditRejections({ durable }: Simulation): Iterable<Breach> {
  const { initial, evolve } = foldOf(customer.rules);
  for (const [subject, events] of durable.of('customers').store.streams) {
    if (!subject.startsWith(streamName.customer(''))) continue;
    let state = initial as Customer;
    for (const envelope of events) {
      const event = decodeEvent<CustomerEvent['type']>(envelope);
      if (
        event.type === 'CreditRejected' &&
        event.data.reason === 'credit-insufficient' &&
        state.status === 'registered' &&
        event.data.amount.amount <= creditOf(state)
      )
        yield {
          invariant,
          subject: event.data.orderId,
          detail: `${subject} had ${creditOf(state)} left, and ${event.data.amount.amount} was asked for`,
        };
      state = evolve(state, event) as Customer;
    }
  }
}

/**
 * Checks each `StockRejected`. It is appended only if stock is still short, so the fold of all earlier events must show
 * the shortage.
 */
function* checkStockRejections(simulation: Simulation): Iterable<Breach> {
  const products = new Map<string, Product>();
  const productOf = (productId: string): Product => products.get(productId) ?? { status: 'absent' };
  for (const { event: envelope } of simulation.durable.of('inventory').store.events) {
    const event = decodeEvent<ProductEvent['type'] | ReservationEvent['type']>(envelope);
    if (event.type === 'StockRejected')
      yield* checkProducts(simulation, event.data, (productId) => stockOf(productOf(productId)));
    const moved =
      event.type === 'ProductRegistered' ? [event.data.productId] : movementsOf(event).map((each) => each.productId);
    for (const productId of moved) products.set(productId, evolveProduct(productOf(productId), event, productId));
  }
}

function* checkProducts(
  simulation: Simulation,
  { orderId, reason, productIds }: EventOf<'StockRejected'>['data'],
  left: (productId: string) => number,
): Iterable<Breach> {
  if (simulation.restores.concernsVanished(orderId)) return; // The order's lines may be lost.
  const wanted = orderedQuantities(simulation, orderId);
  for (const productId of reason === 'stock-insufficient' ? productIds : [])
    if ((wanted.get(productId) ?? 0) <= left(productId))
      yield {
        invariant,
        subject: orderId,
        detail: `${left(productId)} of ${productId} were left, and ${wanted.get(productId)} were asked for`,
      };
}

function orderedQuantities({ durable }: Simulation, orderId: string): Map<string, number> {
  const [placed] = durable.of('orders').store.streams.get(streamName.order(orderId)) ?? [];
  return new Map(
    placed && decodeEvent<'OrderPlaced'>(placed).data.lines.map(({ productId, quantity }) => [productId, quantity]),
  );
}
