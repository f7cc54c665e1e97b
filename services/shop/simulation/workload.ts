import { consumerGroups } from '@tradewind/contracts/topology.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { drawPoisonCount, drawPoisonRecord } from '@tradewind/simulation/plan/draw-faults.ts';
import { between, chance, drawInstant, oneOf, shuffle, weighted } from '@tradewind/simulation/plan/draw.ts';
import type { Fault } from '@tradewind/simulation/plan/faults.ts';

export interface Catalogue {
  products: { productId: string; price: number; stock: number }[];
  customers: { customerId: string; creditLimit: number; revolving: boolean }[];
}

/** A user's action, at a time in ms after the set-up. */
export type WorkloadStep =
  | { type: 'place'; at: number; order: PlannedOrder }
  | { type: 'restock'; at: number; productId: string; quantity: number; delivery: number }
  | { type: 'write-off'; at: number; productId: string; quantity: number; number: number }
  | { type: 'reprice'; at: number; productId: string; price: number }
  | { type: 'limit'; at: number; customerId: string; creditLimit: number }
  /** A GET request, and those for the following pages. `text` asks for `text/plain`. */
  | { type: 'query'; at: number; path: string; as: string; text?: true };

export interface PlannedOrder {
  orderId: string;
  customerId: string;
  paymentMethod: string;
  lines: { productId: string; quantity: number }[];
  /** When the same request is sent again; `other` sends a different one under the same key. */
  again: 'never' | 'at-once' | 'later' | 'other';
  /** The customer cancels the order this long after the 202. */
  cancelAfterMs?: number;
  /** Whether the customer reads the order right after the 202. */
  readsBack: boolean;
  /** Another customer, who tries to read the order and to cancel it. */
  stranger?: string;
  refund?: PlannedRefund;
}

/** An operator refunds the order, beginning `afterMs` after the 202. */
export interface PlannedRefund {
  /**
   * How the order is refunded. `two-at-once` asks for all of it under two keys, and `twice` for one unit under one key.
   */
  how: 'whole' | 'part-then-rest' | 'two-at-once' | 'twice' | 'too-much';
  restock: boolean;
  afterMs: number;
}

const ORDER_COUNT = { least: 20, most: 26 };

const PAYMENT_METHOD_WEIGHTS: Record<string, number> = {
  'card-ok': 66,
  'card-declined': 7,
  'card-slow': 4,
  'card-late': 5,
  'card-twice': 7,
  'card-unavailable': 5,
  'card-refund-fails': 6,
};

export function drawCatalogue(random: Random): Catalogue {
  return {
    products: Array.from({ length: 7 }, (_, n) => ({
      productId: `p${n}`,
      price: between(random, 100, 900),
      stock: chance(random, 0.3) ? between(random, 0, 8) : between(random, 40, 120),
    })),
    customers: Array.from({ length: 5 }, (_, n) => ({
      customerId: `c${n}`,
      creditLimit: chance(random, 0.25) ? between(random, 500, 4_000) : 1_000_000,
      revolving: chance(random, 0.4),
    })),
  };
}

export function drawSteps(random: Random, catalogue: Catalogue): WorkloadStep[] {
  const orders = Array.from({ length: between(random, ORDER_COUNT.least, ORDER_COUNT.most) }, (_, n): WorkloadStep => ({
    type: 'place',
    at: drawInstant(random),
    order: drawOrder(random, n, catalogue),
  }));
  const deliveries = Array.from({ length: 9 }, (_, delivery): WorkloadStep => ({
    type: 'restock',
    at: drawInstant(random),
    productId: oneOf(random, catalogue.products).productId,
    quantity: between(random, 1, 30),
    delivery,
  }));
  const limits = catalogue.customers
    .filter(() => chance(random, 0.2))
    .map(({ customerId, creditLimit }): WorkloadStep => ({
      type: 'limit',
      at: drawInstant(random),
      customerId,
      creditLimit: Math.round(creditLimit * (0.5 + random.next())),
    }));
  const looks = Array.from({ length: 6 }, (): WorkloadStep => ({
    type: 'query',
    at: drawInstant(random),
    ...drawQuery(random, catalogue),
  }));
  return [...orders, ...deliveries, ...limits, ...looks, ...drawCorrections(random, catalogue)].sort(
    (a, b) => a.at - b.at,
  );
}

function drawCorrections(random: Random, { products }: Catalogue): WorkloadStep[] {
  const writeOffs = Array.from({ length: 3 }, (_, number): WorkloadStep => ({
    type: 'write-off',
    at: drawInstant(random),
    productId: oneOf(random, products).productId,
    quantity: between(random, 1, 12),
    number,
  }));
  const prices = shuffle(random, products)
    .slice(0, 2)
    .map(({ productId }): WorkloadStep => ({
      type: 'reprice',
      at: drawInstant(random),
      productId,
      price: between(random, 100, 900),
    }));
  return [...writeOffs, ...prices];
}

const POISONED_EVENT_TYPES = {
  'orders.saga': [
    'tradewind.order.placed',
    'tradewind.order.placed',
    'tradewind.credit.reserved',
    'tradewind.stock.reserved',
  ],
  [consumerGroups.history]: ['tradewind.order.placed', 'tradewind.saga.started', 'tradewind.saga.step-done'],
  [consumerGroups.trail]: [
    'tradewind.order.placed',
    'tradewind.order.placed',
    'tradewind.saga.started',
    'tradewind.saga.step-done',
    'tradewind.stock.reserved',
  ],
} as const;

/** Draws poison records, each for an order that is placed at about the same time. About half of the seeds get none. */
export function drawPoisonedOrders(random: Random, steps: WorkloadStep[]): Fault[] {
  const placed = steps.filter((step) => step.type === 'place');
  return Array.from({ length: drawPoisonCount(random) }, () => {
    const group = oneOf(random, ['orders.saga', 'orders.saga', consumerGroups.history, consumerGroups.trail] as const);
    const { order, at } = oneOf(random, placed);
    const as = group === 'orders.saga' && chance(random, 0.4) ? 'bug' : oneOf(random, POISONED_EVENT_TYPES[group]);
    return drawPoisonRecord(random, { at: Math.max(0, at + between(random, -300, 100)), group, of: order.orderId, as });
  });
}

function drawOrder(random: Random, number: number, { products, customers }: Catalogue): PlannedOrder {
  const lines = chance(random, 0.1) ? products.length : between(random, 1, 3);
  const ordered = shuffle(random, products).slice(0, lines);
  const order: PlannedOrder = {
    orderId: `o${String(number).padStart(2, '0')}`,
    customerId: oneOf(random, customers).customerId,
    paymentMethod: weighted(random, PAYMENT_METHOD_WEIGHTS),
    lines: ordered.map(({ productId }) => ({ productId, quantity: between(random, 1, 4) })),
    again: weighted(random, { never: 76, 'at-once': 10, later: 10, other: 4 }),
    readsBack: chance(random, 0.5),
  };
  const others = customers.filter(({ customerId }) => customerId !== order.customerId);
  if (chance(random, 0.15)) order.stranger = oneOf(random, others).customerId;
  const minded = order.paymentMethod === 'card-refund-fails' ? 0.6 : 0.15;
  if (chance(random, minded))
    order.cancelAfterMs = chance(random, 0.7) ? between(random, 0, 150) : between(random, 0, 3_000);
  if (chance(random, ['card-late', 'card-refund-fails'].includes(order.paymentMethod) ? 0.6 : 0.25))
    order.refund = {
      how: oneOf(random, ['whole', 'part-then-rest', 'two-at-once', 'twice', 'too-much'] as const),
      restock: chance(random, 0.8),
      afterMs: between(random, 0, 1_500),
    };
  return order;
}

function drawQuery(
  random: Random,
  { products, customers }: Catalogue,
): Omit<Extract<WorkloadStep, { type: 'query' }>, 'type' | 'at'> {
  const customer = `customer:${oneOf(random, customers).customerId}`;
  const order = `/orders/o${String(between(random, 0, 15)).padStart(2, '0')}`;
  return oneOf<ReturnType<typeof drawQuery>>(random, [
    { path: '/orders?limit=2', as: customer },
    { path: '/orders?status=confirmed&limit=3', as: 'operator:olga' },
    { path: '/orders?placedAfter=2026-01-01T00:00:02Z&limit=5', as: 'operator:olga' },
    { path: order, as: 'operator:olga' },
    { path: `${order}/events`, as: 'operator:olga' },
    { path: `${order}/events`, as: 'operator:olga', text: true },
    { path: '/notifications?limit=2', as: 'operator:olga' },
    { path: '/products?limit=3', as: customer },
    { path: '/history/counts', as: 'operator:olga' },
    { path: '/views/order-history.orders', as: 'operator:olga' },
    { path: `/products/${oneOf(random, products).productId}`, as: customer },
    { path: '/sagas/saga', as: 'operator:olga' },
    { path: `/customers/${oneOf(random, customers).customerId}`, as: 'operator:olga' },
    { path: '/health/ready', as: customer },
    { path: '/openapi.json', as: customer },
  ]);
}
