import type { Mutant } from './search/mutant.ts';

const answerOnce = 'packages/event-store/idempotent-responses.ts';

/**
 * Planted bugs in request handling: one response for each idempotency key, and customers' access to only their own
 * data.
 */
export const requestBugs: Mutant[] = [
  {
    name: 'answer-not-stored',
    description: 'the response to an order is not stored under its idempotency key',
    patches: [
      {
        file: 'packages/core/routes/runtime/writes.ts',
        find: 'stored: keep?.(mayLeak ? reference : response)',
        replace: 'stored: undefined',
      },
    ],
  },
  {
    name: 'key-without-fingerprint',
    description: 'a different request under a used key gets the response of the first',
    patches: [
      {
        file: answerOnce,
        find: 'if (!answersRequest(answer, fingerprint))',
        replace: 'if (answer.fingerprint === undefined)',
      },
    ],
  },
  {
    name: 'key-race-lost',
    description: 'of two equal requests at the same time, at two replicas, the second fails',
    patches: [
      {
        file: answerOnce,
        find: 'if (first) return first;',
        replace: '',
      },
    ],
  },
  {
    name: 'quantity-not-charged',
    description: 'an order costs one unit of each line, whatever its quantity',
    patches: [
      {
        file: 'services/orders/domain/order.ts',
        find: 'line.quantity * line.unitPrice.amount',
        replace: 'line.unitPrice.amount',
      },
    ],
  },
  {
    name: 'key-without-caller',
    description: 'an idempotency key is shared by all callers',
    patches: [
      {
        file: 'packages/chassis/http/idempotency.ts',
        find: "scope: `${identityOf(caller) ?? 'anonymous'} ${route.keyScope ?? route.operationId}`",
        replace: 'scope: `${identityOf(caller) ? route.operationId : route.operationId}`',
      },
    ],
  },
  {
    name: 'anybody-cancels',
    description: 'any customer can cancel an order',
    patches: [
      {
        file: 'services/orders/http/order-routes.ts',
        find: "owner: 'customerId',",
        replace: 'shared: true,',
      },
    ],
  },
  {
    name: 'anybody-reads',
    description: 'any customer can read an order',
    patches: [
      {
        file: 'packages/core/views/reading/reader.ts',
        find: 'row && matches(row, conditionsOf(options))',
        replace: 'row',
      },
    ],
  },
];
