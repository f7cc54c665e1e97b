import type { DomainEvent, EventOf } from '@tradewind/contracts/catalogue.ts';
import { SAGA_LOST } from '@tradewind/core/commands/engine-events.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Money } from '@tradewind/messages/money.ts';
import type { AuditContext } from '@tradewind/upkeep/ledger/audit.ts';
import { dueKeys } from '@tradewind/upkeep/ledger/due-keys.ts';
import type { KeptTable } from '@tradewind/upkeep/ledger/tables.ts';
import { digestLines } from './lines-digest.ts';
import { addEffect, noEffects, type OrderEffects } from './order-effects.ts';
import type { BookEntry } from './sources/readers.ts';

/**
 * Everything that the ledger knows of one order. The store of orders is read first, so an order that ended there is
 * final everywhere.
 */
export interface LedgerOrder {
  /** Whether the store of orders has an event of it. Other stores, which are read later, may know an order first. */
  stored?: true;
  /** Whether the store keeps a response that accepted it. */
  acknowledged?: true;
  /** Set if the order was lost with its database, and a recovery has cancelled it to undo its effects. */
  lost?: true;
  /** How often each of these events occurred; more than once is a breach. */
  placed: number;
  confirmed: number;
  cancelled: number;
  sagaStarted: number;
  sagaEnded: number;
  parked: boolean;
  outcome?: 'confirmed' | 'cancelled';
  reason?: EventOf<'OrderCancelled'>['data']['reason'];
  total: Money;
  /** The digest of the order's products and quantities, from `digestLines`. */
  lines: number;
  effects: OrderEffects;
  /** The number of the order's events in other services. `orphans` lists those read while it had no `OrderPlaced`. */
  effectEvents: number;
  orphans?: Sighting[];
  refunds?: Record<string, LedgerRefund>;
  seen: Downstream;
}

/** Where an effect of an order was found (a stream or a table), and the effect's time in epoch milliseconds. */
type Sighting = [where: string, at: number];

/**
 * An order's rows in notifications and the payment provider's records. Each check that judges the order
 * reads them again.
 */
export interface Downstream {
  effects: Sighting[];
  book?: Pick<BookEntry, 'amount' | 'charges' | 'refunds'>[];
  /** How often the customer was told each outcome. */
  toldConfirmed?: number;
  toldCancelled?: number;
  refunds?: Record<string, Pick<RefundEffects, 'book' | 'notifications'> & { at: number }>;
}

/**
 * The requested or the actual effects of a refund. `payment`, `book` (the provider's records) and `credit` are amounts
 * in minor units, `stock` is a digest of lines, and `notifications` is a count.
 */
export interface RefundEffects {
  payment: number;
  book: number;
  credit: number;
  stock: number;
  notifications: number;
}

export interface LedgerRefund {
  asked?: RefundEffects & { customerId: string };
  done: RefundEffects;
  outcomes: ('OrderRefunded' | 'RefundRejected')[];
  /** When the refund had its first effect, in epoch milliseconds. */
  at: number;
}

/** The orders that any source knows. */
export class LedgerOrders {
  readonly #byId: KeptTable<LedgerOrder>;

  constructor(context: AuditContext) {
    this.#byId = context.keep('orders');
  }

  /** Folds an event of the store of orders. */
  take(stream: string, event: DomainEvent): void {
    this.update(stream.slice(stream.indexOf('-') + 1), (order) => {
      order.stored = true;
      evolve(order, event);
    });
  }

  /** Folds an event of another service, if it belongs to an order. */
  takeEffect({ subject, time }: Envelope, event: DomainEvent): void {
    if (!('orderId' in event.data)) return;
    this.update(event.data.orderId, (order) => {
      addEffect(order.effects, event);
      order.effectEvents += 1;
      if (order.placed === 0) (order.orphans ??= []).push([subject, Date.parse(time)]);
    });
  }

  get(id: string): LedgerOrder | undefined {
    return this.#byId.get(id);
  }

  update(id: string, change: (order: LedgerOrder) => void): void {
    const order = this.#byId.get(id) ?? newOrder();
    change(order);
    this.#byId.set(id, order);
  }

  /** Marks an order to be judged in this check, even if it has no new event. */
  reopen(id: string): void {
    this.update(id, () => undefined);
  }

  async forgetDownstream(): Promise<void> {
    for await (const [id, order] of this.#byId.due()) this.#byId.set(id, { ...order, seen: { effects: [] } });
  }

  dueIds(batch: number): AsyncIterable<string[]> {
    return dueKeys(this.#byId, batch);
  }

  review(...given: Parameters<KeptTable<LedgerOrder>['review']>) {
    return this.#byId.review(...given);
  }
}

function newOrder(): LedgerOrder {
  return {
    placed: 0,
    confirmed: 0,
    cancelled: 0,
    sagaStarted: 0,
    sagaEnded: 0,
    parked: false,
    total: { amount: 0, currency: '' },
    lines: 0,
    effects: noEffects(),
    effectEvents: 0,
    seen: { effects: [] },
  };
}

function evolve(order: LedgerOrder, event: DomainEvent): void {
  switch (event.type) {
    case 'OrderPlaced':
      order.placed += 1;
      order.total = event.data.total;
      order.lines = digestLines(event.data.lines);
      break;
    case 'OrderConfirmed':
      order.confirmed += 1;
      break;
    case 'OrderCancelled':
      cancel(order, event.data);
      break;
    case 'SagaStarted':
      order.sagaStarted += 1;
      break;
    case 'SagaParked':
    case 'SagaResumed':
      order.parked = event.type === 'SagaParked';
      break;
    case 'SagaEnded':
      order.sagaEnded += 1;
      order.outcome = event.data.outcome;
      break;
    default:
  }
}

function cancel(order: LedgerOrder, { reason, detail }: EventOf<'OrderCancelled'>['data']): void {
  order.cancelled += 1;
  order.reason = reason;
  if (order.placed === 0 && detail?.startsWith(SAGA_LOST)) order.lost = true;
}
