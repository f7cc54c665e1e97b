import { decodeEvent, decodeEventName } from '@tradewind/contracts/codec.ts';
import type { Simulation } from '@tradewind/simulation/runtime/simulation.ts';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';

const invariants = { StockReceived: 'deliveries-count-once', StockWrittenOff: 'write-offs-count-once' };

/**
 * Checks that the units that were received, or written off, are those that the platform confirmed, however often a
 * request was sent.
 * @param confirmed units by product.
 */
export function* checkStockChanges(
  { durable }: Simulation,
  type: keyof typeof invariants,
  confirmed: ReadonlyMap<string, number>,
): Iterable<Breach> {
  const stored = new Map<string, number>();
  for (const { event } of durable.of('inventory').store.events) {
    if (decodeEventName(event) !== type) continue;
    const { productId, quantity } = decodeEvent<typeof type>(event).data;
    stored.set(productId, (stored.get(productId) ?? 0) + quantity);
  }
  for (const productId of new Set([...confirmed.keys(), ...stored.keys()])) {
    const [are, were] = [stored.get(productId) ?? 0, confirmed.get(productId) ?? 0];
    if (are !== were)
      yield {
        invariant: invariants[type],
        subject: productId,
        ...(are < were && { ofAnswer: true }),
        detail: `${were} units were confirmed, ${are} are stored`,
      };
  }
}
