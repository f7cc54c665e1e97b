import { outbox } from './brokers.ts';
import { dashboard, quantile, rate, select, shared } from './panels.ts';
import { gatewayRequests } from './requests.ts';
import { waitingSagas } from './sagas.ts';
import { parkedRecords } from './views.ts';

export const orders = dashboard({
  uid: 'tradewind-orders',
  title: 'Tradewind / Orders',
  about: 'Orders from the gateway to the read model.',
  rows: {
    Gateway: gatewayRequests,
    Orders: [
      {
        title: 'Placed and settled',
        about: 'Orders a second. In the long run, as many are confirmed or cancelled as are placed.',
        unit: 'ops',
        queries: {
          placed: `sum(${rate('orders_placed_total')})`,
          confirmed: `sum(${rate('orders_confirmed_total')})`,
          '{{reason}}': `sum by (reason) (${rate('orders_cancelled_total')})`,
        },
      },
      {
        title: 'From placed to settled',
        about: 'How long it takes until an order is confirmed or cancelled: median and 95th percentile.',
        unit: 's',
        queries: {
          half: quantile(0.5, [], 'order_settlement_seconds'),
          '95 of 100': quantile(0.95, [], 'order_settlement_seconds'),
        },
      },
    ],
    Sagas: waitingSagas,
    Messages: outbox,
    'Left behind': [
      {
        title: 'Dead letters',
        about: 'Commands and notifications that were given up: `tradewind dead-letters list`.',
        unit: 'short',
        queries: { '{{queue}}': shared(['queue'], 'tasks_messages', 'state="dead"') },
      },
      parkedRecords,
      {
        title: 'Read model behind the log',
        about: 'How old an event is when readers see it, and the oldest that they cannot see yet.',
        unit: 's',
        queries: {
          'oldest missing': `max(${select('view_staleness_seconds')})`,
          '95 of 100': quantile(0.95, [], 'view_delay_seconds'),
        },
      },
    ],
  },
});
