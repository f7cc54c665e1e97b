import { cancelReason } from '@tradewind/contracts/saga-events.ts';
import type { OrderEvent } from '@tradewind/contracts/catalogue.ts';
import { Counter, type Registry } from 'prom-client';

/** Counts committed events of orders: each is committed once, by one replica. */
export function createOrderMetrics(registry: Registry): (events: OrderEvent[]) => void {
  const registers = [registry];
  const placed = new Counter({ name: 'orders_placed_total', help: 'Orders placed.', registers });
  const confirmed = new Counter({ name: 'orders_confirmed_total', help: 'Orders confirmed.', registers });
  const cancelled = new Counter({
    name: 'orders_cancelled_total',
    help: 'Orders cancelled, by cause.',
    labelNames: ['reason'],
    registers,
  });
  // The counters start at 0, so that Prometheus sees the first event as an increase.
  for (const reason of cancelReason.options) cancelled.inc({ reason }, 0);
  return (events) => {
    for (const event of events) {
      if (event.type === 'OrderPlaced') placed.inc();
      if (event.type === 'OrderConfirmed') confirmed.inc();
      if (event.type === 'OrderCancelled') cancelled.inc({ reason: event.data.reason });
    }
  };
}
