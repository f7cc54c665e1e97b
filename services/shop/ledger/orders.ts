import type { DomainEvent, EventOf } from '@tradewind/contracts/catalogue.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { Breaches, type Findings, type Handlers } from './invariant.ts';
import { digestLines } from './lines-digest.ts';

/** One order, folded from the store of orders. Small, since there may be hundreds of thousands. */
export interface LedgerOrder {
  /** Index of the order in every `Column`. */
  index: number;
  id: string;
  /** How often each happened; more than once is a breach. */
  placed: number;
  confirmed: number;
  cancelled: number;
  sagaStarted: number;
  sagaEnded: number;
  parked: boolean;
  outcome?: 'confirmed' | 'cancelled';
  reason?: EventOf<'OrderCancelled'>['data']['reason'];
  total: Money;
  /** Products and quantities, see `digestLines`. */
  lines: number;
  /** Version of the order's own stream. */
  version: number;
}

const NOTHING: Money = { amount: 0, currency: '' };

/** Folds the store of orders. It is read before all others, so an order that ended here is final everywhere. */
export class LedgerOrders {
  readonly #byId = new Map<string, LedgerOrder>();

  readonly on: Handlers = {
    event: ({ store, envelope, event }) => {
      if (store !== 'orders' || !event) return;
      const order = this.#order(envelope.subject.slice(envelope.subject.indexOf('-') + 1));
      if (event.type === 'OrderPlaced' || event.type === 'OrderConfirmed' || event.type === 'OrderCancelled')
        order.version += 1;
      evolve(order, event);
    },
  };

  get size(): number {
    return this.#byId.size;
  }

  all(): Iterable<LedgerOrder> {
    return this.#byId.values();
  }

  get(id: string): LedgerOrder | undefined {
    return this.#byId.get(id);
  }

  /**
   * Checks orders one by one.
   * @param findProblem what is wrong with an order, if anything
   * @param outcome checks only orders that ended this way
   */
  check(findProblem: (order: LedgerOrder) => string | undefined, outcome?: LedgerOrder['outcome']): Findings {
    const breaches = new Breaches();
    let judged = 0;
    for (const order of this.#byId.values()) {
      if (outcome && order.outcome !== outcome) continue;
      if (order.outcome) judged += 1;
      const problem = findProblem(order);
      if (problem) breaches.add(order.id, problem);
    }
    return { breaches, judged, of: outcome ? `${outcome} orders` : 'orders', inFlight: this.inFlight };
  }

  get inFlight(): number {
    let count = 0;
    for (const order of this.#byId.values()) if (!order.outcome) count += 1;
    return count;
  }

  #order(id: string): LedgerOrder {
    let order = this.#byId.get(id);
    if (!order) {
      order = {
        index: this.#byId.size,
        id,
        placed: 0,
        confirmed: 0,
        cancelled: 0,
        sagaStarted: 0,
        sagaEnded: 0,
        parked: false,
        total: NOTHING,
        lines: 0,
        version: 0,
      };
      this.#byId.set(id, order);
    }
    return order;
  }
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
