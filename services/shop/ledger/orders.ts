import type { DomainEvent, EventOf } from '@tradewind/contracts/catalogue.ts';
import type { AuditContext, Finding } from '@tradewind/ledger/audit.ts';
import { Breaches } from '@tradewind/ledger/breaches.ts';
import type { StateTable } from '@tradewind/ledger/states.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { digestLines } from './lines-digest.ts';
import { noEffects, type OrderEffects } from './order-effects.ts';

/**
 * Everything that the ledger knows of one order. The store of orders is read first, so an order that ended there is
 * final everywhere.
 */
export interface LedgerOrder {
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
  /** The minor units that refunds have given back since the order was confirmed. */
  returned?: number;
  /** The payment provider's records for the order. */
  book?: { charges: number; charged: number; refunded: number; foreign: boolean };
  /** The fold of the order's own stream in the log, with the place of its last record. */
  logged?: { version: number; status: string; total: number; partition: number; offset: number };
  /** The number of the order's rows in order-history, and whether that has parked a record of the order. */
  historyRows?: number;
  historyParked?: true;
  /** How often the customer was told each outcome, and whether a notification is in an outbox or a dead letter. */
  toldConfirmed?: number;
  toldCancelled?: number;
  notificationWaits?: true;
}

/** The counting fields of a finding. */
export type Tally = Pick<Finding, 'breaches' | 'judged' | 'of' | 'inFlight'>;

/** The orders that the store of orders knows. */
export class LedgerOrders {
  readonly #byId: StateTable<LedgerOrder>;

  constructor(context: AuditContext) {
    this.#byId = context.table();
  }

  /** Folds an event of the store of orders. */
  take(stream: string, event: DomainEvent): void {
    const id = stream.slice(stream.indexOf('-') + 1);
    const order = this.#byId.get(id) ?? newOrder();
    evolve(order, event);
    this.#byId.set(id, order);
  }

  /** Changes an order, if there is one. */
  update(id: string, change: (order: LedgerOrder) => void): void {
    const order = this.#byId.get(id);
    if (!order) return;
    change(order);
    this.#byId.set(id, order);
  }

  all(): Iterable<[id: string, order: LedgerOrder]> {
    return this.#byId.entries();
  }

  timesPlaced(id: string): number {
    return this.#byId.get(id)?.placed ?? 0;
  }

  /**
   * Checks orders one by one.
   * @param findProblem returns what is wrong with an order, if anything
   * @param outcome checks only orders that ended this way
   */
  check(findProblem: (order: LedgerOrder) => string | undefined, outcome?: LedgerOrder['outcome']): Tally {
    const tally = { breaches: new Breaches(), judged: 0, of: outcome ? `${outcome} orders` : 'orders', inFlight: 0 };
    for (const [id, order] of this.all()) {
      if (!order.outcome) tally.inFlight += 1;
      if (outcome && order.outcome !== outcome) continue;
      if (order.outcome) tally.judged += 1;
      const problem = findProblem(order);
      if (problem) tally.breaches.add(id, problem);
    }
    return tally;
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
      order.cancelled += 1;
      order.reason = event.data.reason;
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
