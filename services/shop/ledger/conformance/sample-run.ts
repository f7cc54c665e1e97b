import type { Level } from '@tradewind/event-store/port.ts';
import { encodeCommand, encodeEvent } from '@tradewind/contracts/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { DomainEvent } from '@tradewind/contracts/catalogue.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import type { Money } from '@tradewind/messages/money.ts';
import type { BookEntry, NotificationRow } from '../sources/readers.ts';

export const storeNames = ['orders', 'customers', 'inventory', 'payments'] as const;
export type StoreName = (typeof storeNames)[number];

/**
 * The content of stores, log and read models after a small run of the platform. Tests change it to break invariants.
 */
export interface SampleRun {
  stores: Record<
    StoreName,
    { events: Envelope[]; unpublished: Set<string>; unsent: Envelope[]; acknowledged: string[] }
  >;
  /** The level that inventory keeps for each product, by its id. */
  levels: Record<string, Level>;
  /** The log, with one partition per topic. An event's index is its offset. */
  log: Record<StoreName, Envelope[]>;
  /** Ids of the timers in the store of orders. */
  timers: string[];
  book: BookEntry[];
  notifications: NotificationRow[];
  waiting: number;
  dead: Envelope[];
}

/** Time of all events, in epoch milliseconds. */
export const SAMPLE_TIME = Date.UTC(2026, 0, 5, 12);
const eur = (amount: number): Money => ({ amount, currency: 'EUR' });

/**
 * Builds a run with one customer, two products and four orders: `o-sold` was confirmed, `o-short` was cancelled since
 * stock was short, `o-late` was cancelled after its payment, `o-flying` has reserved credit and waits for stock.
 */
export function sampleRun(): SampleRun {
  const run = emptyRun();
  append(run, 'customers', streamName.customer('c-1'), [
    { type: 'CustomerRegistered', data: { customerId: 'c-1', name: 'Ada', creditLimit: eur(50_000) } },
    { type: 'CreditLimitChanged', data: { customerId: 'c-1', creditLimit: eur(80_000) } },
  ]);
  for (const [productId, quantity, price] of [
    ['tea', 100, 500],
    ['rum', 10, 2_000],
  ] as const)
    append(run, 'inventory', streamName.product(productId), [
      { type: 'ProductRegistered', data: { productId, name: productId, price: eur(price) } },
      { type: 'StockReceived', data: { productId, quantity } },
    ]);
  addConfirmedOrder(run);
  addOutOfStockOrder(run);
  addRefundedOrder(run);
  run.levels = { tea: level('tea', [98, 0, 2]), rum: level('rum', [9, 0, 1]) };
  place(run, 'o-flying', lines(1, 1));
  credit(run, 'CreditReserved', 'o-flying', 2_500);
  return run;
}

export function level(productId: string, [free, held, spent]: [number, number, number]): Level {
  const data = { name: productId, price: eur(productId === 'tea' ? 500 : 2_000) };
  return { name: streamName.product(productId), revision: 6, free, held, spent, data };
}

/** Appends events to a stream, and publishes them to the log. */
export function append(run: SampleRun, store: StoreName, name: string, newEvents: DomainEvent[]): void {
  const { events } = run.stores[store];
  for (const newEvent of newEvents) {
    const streamversion = events.filter((event) => event.subject === name).length + 1;
    const key = name.slice(name.indexOf('-') + 1);
    const event: Envelope = {
      ...encodeEvent(newEvent, {
        id: `${name}:${streamversion}`,
        source: `/tradewind/${store}`,
        partitionkey: key,
        correlationid: 'orderId' in newEvent.data ? newEvent.data.orderId : key,
        causationid: 'cause',
        now: SAMPLE_TIME,
      }),
      subject: name,
      streamversion,
    };
    events.push(event);
    run.log[store].push(structuredClone(event));
  }
}

export function notification(orderId: string): Envelope {
  return encodeCommand(
    { type: 'NotifyCustomer', data: { orderId, customerId: 'c-1', kind: 'order-confirmed' } },
    {
      id: `${orderId}:notify`,
      source: '/tradewind/orders',
      partitionkey: orderId,
      correlationid: orderId,
      causationid: 'cause',
      now: SAMPLE_TIME,
    },
    orderId,
  );
}

function emptyRun(): SampleRun {
  const store = () => ({ events: [], unpublished: new Set<string>(), unsent: [], acknowledged: [] });
  return {
    stores: { orders: store(), customers: store(), inventory: store(), payments: store() },
    levels: {},
    log: { orders: [], customers: [], inventory: [], payments: [] },
    timers: ['o-flying'],
    book: [],
    notifications: [],
    waiting: 0,
    dead: [],
  };
}

type Lines = { productId: string; quantity: number; unitPrice: Money }[];

function lines(tea: number, rum: number): Lines {
  return [
    { productId: 'tea', quantity: tea, unitPrice: eur(500) },
    { productId: 'rum', quantity: rum, unitPrice: eur(2_000) },
  ];
}

function totalOf(ordered: Lines): Money {
  return eur(ordered.reduce((sum, line) => sum + line.quantity * line.unitPrice.amount, 0));
}

function place(run: SampleRun, orderId: string, ordered: Lines): void {
  const total = totalOf(ordered);
  const base = { orderId, customerId: 'c-1', paymentMethod: 'card', total };
  run.stores.orders.acknowledged.push(orderId);
  append(run, 'orders', streamName.order(orderId), [{ type: 'OrderPlaced', data: { ...base, lines: ordered } }]);
  append(run, 'orders', streamName.saga(orderId), [
    {
      type: 'SagaStarted',
      data: { ...base, lines: ordered.map(({ productId, quantity }) => ({ productId, quantity })) },
    },
  ]);
}

function addConfirmedOrder(run: SampleRun): void {
  const orderId = 'o-sold';
  place(run, orderId, lines(2, 1));
  credit(run, 'CreditReserved', orderId, 3_000);
  stock(run, 'Reserved', orderId, lines(2, 1));
  append(run, 'payments', streamName.payment(orderId), [
    { type: 'PaymentTaken', data: { orderId, amount: eur(3_000), providerReference: 'ref-1' } },
  ]);
  run.book.push({ orderId, amount: eur(3_000), charges: 1, refunds: 0, at: SAMPLE_TIME });
  append(run, 'orders', streamName.order(orderId), [
    { type: 'OrderConfirmed', data: { orderId, customerId: 'c-1', total: eur(3_000) } },
  ]);
  credit(run, 'CreditUsed', orderId, 3_000);
  stock(run, 'Sold', orderId, lines(2, 1));
  end(run, orderId, 'confirmed');
}

function addOutOfStockOrder(run: SampleRun): void {
  const orderId = 'o-short';
  place(run, orderId, lines(1, 11));
  credit(run, 'CreditReserved', orderId, 22_500);
  append(run, 'inventory', streamName.reservation(orderId), [
    { type: 'StockRejected', data: { orderId, reason: 'stock-insufficient', productIds: ['rum'] } },
  ]);
  append(run, 'orders', streamName.order(orderId), [
    { type: 'OrderCancelled', data: { orderId, customerId: 'c-1', reason: 'stock-rejected' } },
  ]);
  credit(run, 'CreditReleased', orderId, 22_500);
  end(run, orderId, 'cancelled');
}

function addRefundedOrder(run: SampleRun): void {
  const orderId = 'o-late';
  place(run, orderId, lines(3, 2));
  credit(run, 'CreditReserved', orderId, 5_500);
  stock(run, 'Reserved', orderId, lines(3, 2));
  append(run, 'payments', streamName.payment(orderId), [
    { type: 'PaymentTaken', data: { orderId, amount: eur(5_500), providerReference: 'ref-2' } },
    { type: 'PaymentRefunded', data: { orderId, amount: eur(5_500), providerReference: 'ref-2' } },
  ]);
  run.book.push({ orderId, amount: eur(5_500), charges: 1, refunds: 1, at: SAMPLE_TIME });
  append(run, 'orders', streamName.order(orderId), [
    { type: 'OrderCancelled', data: { orderId, customerId: 'c-1', reason: 'step-timed-out' } },
  ]);
  stock(run, 'Released', orderId, lines(3, 2));
  credit(run, 'CreditReleased', orderId, 5_500);
  end(run, orderId, 'cancelled');
}

function credit(
  run: SampleRun,
  type: 'CreditReserved' | 'CreditReleased' | 'CreditUsed',
  orderId: string,
  amount: number,
): void {
  append(run, 'customers', streamName.customer('c-1'), [
    { type, data: { customerId: 'c-1', orderId, amount: eur(amount) } },
  ]);
}

function stock(run: SampleRun, what: 'Reserved' | 'Released' | 'Sold', orderId: string, ordered: Lines): void {
  append(run, 'inventory', streamName.reservation(orderId), [
    {
      type: `Stock${what}`,
      data: { orderId, lines: ordered.map(({ productId, quantity }) => ({ productId, quantity })) },
    },
  ]);
}

function end(run: SampleRun, orderId: string, outcome: 'confirmed' | 'cancelled'): void {
  append(run, 'orders', streamName.saga(orderId), [{ type: 'SagaEnded', data: { orderId, outcome } }]);
  run.notifications.push({ orderId, kind: `order-${outcome}`, at: SAMPLE_TIME });
}
