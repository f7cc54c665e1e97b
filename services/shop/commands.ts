import { extension } from '@tradewind/cli/index.ts';
import { customers } from './commands/customers.ts';
import { eventFilters } from './commands/event-filters.ts';
import { orders } from './commands/orders/orders.ts';
import { products } from './commands/products.ts';

export default extension({
  commands: [orders, customers, products],
  examples: {
    demo: "2,000 orders, the ledger's verdict, and a console to look at",
    'orders place --customer c-0001 --line p-0001:2 --watch': 'place an order and follow it',
    'orders import history.csv --speed max': 'replay your own order history',
  },
  keyName: 'order',
  fieldOptions: {
    placedAfter: ['after'],
    placedBefore: ['before'],
    customerId: ['customer', 'id'],
    productId: ['id'],
    orderId: ['id'],
    lines: ['line'],
  },
  eventFilters,
});
