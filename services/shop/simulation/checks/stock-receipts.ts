import { decodeEvent, decodeEventName } from '@tradewind/contracts/codec.ts';
import type { Simulation } from '@tradewind/simulation/runtime/simulation.ts';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';

/** The stock received of each product is what was delivered, however often the request was sent. */
export function* checkStockReceipts({ durable }: Simulation, delivered: ReadonlyMap<string, number>): Iterable<Breach> {
  const received = new Map<string, number>();
  for (const { event } of durable.of('inventory').store.events) {
    if (decodeEventName(event) !== 'StockReceived') continue;
    const { productId, quantity } = decodeEvent<'StockReceived'>(event).data;
    received.set(productId, (received.get(productId) ?? 0) + quantity);
  }
  for (const productId of new Set([...delivered.keys(), ...received.keys()])) {
    const [are, were] = [received.get(productId) ?? 0, delivered.get(productId) ?? 0];
    if (are !== were)
      yield {
        invariant: 'deliveries-count-once',
        subject: productId,
        detail: `${were} units were delivered, ${are} received`,
      };
  }
}
