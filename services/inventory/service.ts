import { inventory } from '@tradewind/contracts/inventory.ts';
import { ofOrder } from '@tradewind/contracts/lineage.ts';
import { switches } from '@tradewind/contracts/switches.ts';
import { handler, part, service, settings, z } from 'tradewind';
import { problems } from './http/problems.ts';
import { productCommandRoutes } from './http/product-commands.ts';
import { productQueryRoutes } from './http/product-queries.ts';
import { quantityEventMaker } from './messaging/quantity-events.ts';
import { migrate } from './postgres/migrate.ts';
import { levelsMovedBy } from './products.ts';
import { Stock } from './stock.ts';

const products = part({
  uses: [switches],
  storeMigration: migrate,
  sends: [inventory.CatalogueChanged],
  create({ store, runtime, use }) {
    const stock = new Stock(store, runtime);
    const routes = [
      ...productQueryRoutes(store),
      ...productCommandRoutes({ stock, store, switched: use(switches), ...runtime }),
    ];
    return { value: stock, routes, problems, recovery: { implied: (event) => ({ levels: levelsMovedBy(event) }) } };
  },
});

const reservations = handler(
  [inventory.ReserveStock, inventory.ReleaseStock, inventory.SellStock, inventory.ReturnStock],
  {
    uses: [products],
    create({ use }) {
      const stock = use(products);
      return (command, { lineage, inbox }) => stock.handle(command, ofOrder(lineage, command.data), inbox);
    },
  },
);

const quantitySettings = settings({
  QUANTITY_EVENTS: z
    .enum(['true', 'false'])
    .optional()
    .describe(
      'Whether the log also gets `tradewind.product.quantity-…`, an event for each line of a reservation, for readers that follow one product. Default: only if the log has such events already',
    ),
});

const quantityEvents = part({
  uses: [quantitySettings],
  create({ use }) {
    const { QUANTITY_EVENTS: wanted } = use(quantitySettings);
    return { derivedEvents: quantityEventMaker(wanted && wanted === 'true') };
  },
});

/**
 * The service that holds products and their stock, which an order's saga reserves, sells and releases, and a refund
 * returns.
 */
export default service(inventory, [products, reservations, quantityEvents]);
