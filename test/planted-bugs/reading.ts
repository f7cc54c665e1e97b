import type { Mutant } from '@tradewind/simulator/mutants/mutant.ts';

const projector = 'services/order-history/messaging/projector.ts';
const reads = 'services/order-history/http/read-order.ts';
const memory = 'services/order-history/read-model/memory';

/** Planted bugs in the read model, which must equal the fold of its log. */
export const readingBugs: Mutant[] = [
  {
    name: 'position-apart-from-rows',
    description: 'the read model commits its position first, then its rows',
    patches: [
      {
        file: projector,
        find: 'await this.#projection.apply(changes, { topic, partition, from, next });',
        replace: `await this.#projection.apply({ ...changes, orders: [], audit: [], tally: {} }, { topic, partition, from, next });
    await this.#projection.apply(changes, { topic, partition, from: next, next });`,
      },
    ],
  },
  {
    name: 'held-events-folded-again',
    description: 'the projection does not ignore events that it has already applied',
    patches: [
      {
        file: 'services/order-history/domain/fold.ts',
        find: 'if (before && event.version <= before.version) {',
        replace: 'if (before && event.version < 0) {',
      },
    ],
  },
  {
    name: 'overtaken-consumer-applies',
    description: 'a consumer that was overtaken by another still writes its changes',
    patches: [
      {
        file: `${memory}/projection.ts`,
        find: 'if (this.positions.get(key)?.next !== from)',
        replace: 'if ((this.positions.get(key)?.next ?? 0) < (from ?? 0))',
      },
      {
        file: `${memory}/projection.ts`,
        find: 'kind === chunk.kind && first === chunk.first',
        replace: 'kind === chunk.kind && first < 0',
      },
    ],
  },
  {
    name: 'older-view-shown',
    description: 'a read that asks for a version gets the current view, however old',
    patches: [
      {
        file: 'services/order-history/http/wait-for-version.ts',
        find: 'if (order && order.version >= version) return order;',
        replace: 'if (order) return order;',
      },
    ],
  },
  {
    name: 'open-view-taken-for-current',
    description: 'a read of an order that the view shows as open does not ask orders',
    patches: [{ file: reads, find: "if (view && view.status !== 'placed')", replace: 'if (view)' }],
  },
  {
    name: 'late-view-taken-for-unknown',
    description: 'an order is unknown while the view is far behind',
    patches: [{ file: reads, find: 'order: current, ahead: newer', replace: 'order: view' }],
  },
];
