import { inventory } from '@tradewind/contracts/inventory.ts';
import { handler, service } from 'tradewind';
import { change, receive, register, writeOff } from './http/product-commands.ts';
import { get, list } from './http/product-queries.ts';
import { stock } from './stock.ts';

const reservations = handler(
  [inventory.ReserveStock, inventory.ReleaseStock, inventory.SellStock, inventory.ReturnStock],
  {
    uses: [stock],
    create:
      ({ use }) =>
      // A reader that has parked an event of an order then also holds back the answers to that order's refunds.
      (command, { lineage, inbox }) =>
        use(stock).handle(command, { ...lineage, correlationid: command.data.orderId }, inbox),
  },
);

/**
 * The service that holds products and their stock, which an order's saga reserves, sells and releases, and a refund
 * returns.
 */
export default service(inventory, [reservations, list, get, register, receive, change, writeOff]);
