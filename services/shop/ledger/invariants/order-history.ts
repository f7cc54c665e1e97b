import type { DomainEvent } from '@tradewind/contracts/catalogue.ts';
import { consumerGroups, topics } from '@tradewind/contracts/topology.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { Column } from '../column.ts';
import type { OrderHistoryRow } from '../ledger-sources.ts';
import { Breaches, type Handlers, type Invariant } from '../invariant.ts';
import type { LedgerOrder, LedgerOrders } from '../orders.ts';

const statuses = ['absent', 'placed', 'confirmed', 'cancelled'] as const;
const statusByEvent: Partial<Record<DomainEvent['type'], (typeof statuses)[number]>> = {
  OrderPlaced: 'placed',
  OrderConfirmed: 'confirmed',
  OrderCancelled: 'cancelled',
};

/**
 * An order's row in order-history equals the fold of the log: status, version, total. Checked once the saga has ended,
 * the log has the whole order, the read model's position is past it, and no record of the order is parked.
 */
export class OrderHistoryMatches implements Invariant {
  readonly name = 'order-history-equals-log';
  readonly kind = 'settled';
  readonly says = 'order-history equals the fold of the log';
  readonly #orders: LedgerOrders;
  readonly #breaches = new Breaches();
  /** The fold of the log: version, index in `statuses`, total, and the position of its last record. */
  readonly #version = new Column();
  readonly #status = new Column();
  readonly #total = new Column();
  readonly #partition = new Column();
  readonly #offset = new Column();
  readonly #positions = new Map<number, number>();
  readonly #rows = new Column();
  readonly #parked = new Set<string>();

  readonly on: Handlers = {
    record: ({ record, event }) => event && this.#record(record, event),
    'history-position': ({ partition, next }) => void this.#positions.set(partition, next),
    parked: ({ parked: { group, orderId } }) => {
      if (group === consumerGroups.history) this.#parked.add(orderId);
    },
    history: ({ row }) => this.#row(row),
  };

  constructor(orders: LedgerOrders) {
    this.#orders = orders;
  }

  findings() {
    let judged = 0;
    let inFlight = 0;
    for (const order of this.#orders.all()) {
      if (!this.#folded(order)) {
        inFlight += 1;
        continue;
      }
      judged += 1;
      if (this.#rows.get(order) !== 1)
        this.#breaches.add(order.id, this.#rows.get(order) === 0 ? 'has no row' : 'has several rows');
    }
    return { breaches: this.#breaches, judged, of: 'orders', inFlight };
  }

  /** Whether the order is final, and the read model has read all of it. */
  #folded(order: LedgerOrder): boolean {
    if (this.#parked.has(order.id) || !order.outcome || this.#version.get(order) !== order.version) return false;
    return (this.#positions.get(this.#partition.get(order)) ?? 0) > this.#offset.get(order);
  }

  #record({ topic, partition, offset, envelope }: LogRecord, event: DomainEvent): void {
    const status = statusByEvent[event.type];
    if (topic !== topics.orders || !status || !('orderId' in event.data)) return;
    const order = this.#orders.get(event.data.orderId);
    if (!order || envelope.streamversion !== this.#version.get(order) + 1) return;
    this.#version.set(order, envelope.streamversion);
    this.#status.set(order, statuses.indexOf(status));
    if (event.type === 'OrderPlaced') this.#total.set(order, event.data.total.amount);
    this.#partition.set(order, partition);
    this.#offset.set(order, offset);
  }

  #row(row: OrderHistoryRow): void {
    const order = this.#orders.get(row.orderId);
    if (!order) return;
    this.#rows.add(order, 1);
    if (!this.#folded(order)) return;
    const status = statuses[this.#status.get(order)];
    const version = this.#version.get(order);
    if (row.status !== status) this.#breaches.add(row.orderId, `the row says ${row.status}, the log ${status}`);
    else if (row.version !== version)
      this.#breaches.add(row.orderId, `the row is at version ${row.version}, the log at ${version}`);
    else if (row.total.amount !== this.#total.get(order) || row.total.currency !== order.total.currency)
      this.#breaches.add(
        row.orderId,
        `the row has a total of ${row.total.amount} ${row.total.currency}, the log ${this.#total.get(order)} ${order.total.currency}`,
      );
  }
}
