import type { Mutant } from './search/mutant.ts';

const stock = 'services/inventory/stock.ts';

/** Planted bugs in the saga's participants: credit, stock and payment. */
export const participantBugs: Mutant[] = [
  {
    name: 'compensation-before-its-command',
    description: 'credit that is released before it was reserved leaves no mark, so the late reservation succeeds',
    patches: [
      {
        file: 'services/customers/domain/customer.ts',
        find: ': { ...state, barred: [...state.barred, credit.orderId] },',
        replace: ': state,',
      },
    ],
  },
  {
    name: 'stock-early-release-forgotten',
    description: 'stock that is released before it was reserved can still be reserved',
    patches: [
      {
        file: 'services/inventory/domain/reservation.ts',
        find: "return { status: state.status === 'absent' ? 'barred' : 'released' };",
        replace: "return state.status === 'absent' ? state : { status: 'released' };",
      },
    ],
  },
  {
    name: 'credit-unchecked',
    description: 'customers appends to a customer without checking the version that it read',
    patches: [
      {
        file: 'packages/core/aggregates/runtime/decider.ts',
        find: 'expected: before.version, events: encoded',
        replace: "expected: before.stream.startsWith('customer-') ? 'any' : before.version, events: encoded",
      },
    ],
  },
  {
    name: 'stock-reserved-in-part',
    description: "when one product is short, the order's other products are reserved all the same",
    patches: [
      {
        file: 'services/inventory/domain/reservation.ts',
        find: "    if (short.length > 0) return reject(orderId, 'stock-insufficient', short);\n",
        replace: `    const missing = new Set(short.map(([productId]) => productId));
    lines = lines.filter(({ productId }) => !missing.has(productId));
    if (lines.length === 0) return reject(orderId, 'stock-insufficient', short);\n`,
      },
    ],
  },
  {
    name: 'stock-reserved-in-two-acts',
    description: 'an order is reserved, and its units are taken from the products in a second append',
    patches: [
      {
        file: stock,
        find: 'await this.#store.append([write], { inbox, levels });',
        replace: `await this.#store.append([write], { inbox });
      await this.#store.append([], { levels });`,
      },
    ],
  },
  {
    name: 'stock-unchecked',
    description: 'a product may have fewer units than none',
    patches: [
      {
        file: 'packages/event-store/memory/levels.ts',
        find: 'AMOUNTS.some((amount) => level[amount] < 0)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'delivery-counted-again',
    description: 'the response to a delivery is stored in a second append, after the stock was received',
    patches: [
      {
        file: stock,
        find: '...respond(after),',
        replace: '',
      },
      {
        file: stock,
        find: 'tasks: broadcastsOf(event, this.#context, lineage), });',
        replace: `tasks: broadcastsOf(event, this.#context, lineage) });
      await this.#store.append([], respond(after));`,
      },
    ],
  },
  {
    name: 'payment-charged-again-after-a-crash',
    description: 'a charge with an unknown outcome is sent again under a new key',
    patches: [
      {
        file: 'services/payments/workers.ts',
        find: 'const outcome = await provider.charge(wanted);',
        replace: `const outcome = await provider.charge(wanted).catch(() => provider.charge({ ...wanted, key: wanted.key + '-again' }));`,
      },
    ],
  },
  {
    name: 'provider-timeout-taken-for-a-no',
    description: 'a timeout of the payment provider counts as a declined payment',
    patches: [
      {
        file: 'services/payments/workers.ts',
        find: 'const outcome = await provider.charge(wanted);',
        replace: `const outcome = await provider.charge(wanted).catch((error: unknown) => {
    if (providerErrors.is(error, 'provider-timeout')) return { status: 'declined' as const };
    throw error;
  });`,
      },
    ],
  },
  {
    name: 'refund-of-an-unknown-charge-forgotten',
    description: 'a refund is sent only if the charge was recorded',
    patches: [
      {
        file: 'services/payments/workers.ts',
        find: 'const outcome = mayHoldMoney(state)',
        replace: "const outcome = state.status === 'taken'",
      },
    ],
  },
  {
    name: 'refunds-share-a-key',
    description: 'all refunds of an order have one key at the payment provider',
    patches: [
      { file: 'services/payments/workers.ts', find: 'refundKey(refundId)', replace: 'refundKey(`${orderId}~1`)' },
    ],
  },
  {
    name: 'refund-given-up',
    description: 'a refund is rejected when payments does not answer in time, although its outcome is unknown',
    patches: [{ file: 'services/orders/refunds/saga.ts', find: 'pivot: true', replace: 'mayStay: true, attempts: 1' }],
  },
  {
    name: 'credit-refused-though-there',
    description: 'customers rejects an order that takes more than half of the available credit',
    patches: [
      {
        file: 'services/customers/domain/customer.ts',
        find: 'credit.amount.amount > availableCredit(state)',
        replace: 'credit.amount.amount * 2 > availableCredit(state)',
      },
    ],
  },
  {
    name: 'stock-refused-though-there',
    description: 'inventory rejects an order that takes more than half of the available stock',
    patches: [
      {
        file: 'services/inventory/domain/reservation.ts',
        find: 'units > availableUnits(productOf(productId))',
        replace: 'units * 2 > availableUnits(productOf(productId))',
      },
    ],
  },
];
