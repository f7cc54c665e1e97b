import { inventory } from '@tradewind/contracts/inventory.ts';
import { ofOrder } from '@tradewind/contracts/lineage.ts';
import { removedSettings } from '@tradewind/contracts/removed-settings.ts';
import { handler, part, service } from 'tradewind';
import { problems } from './http/problems.ts';
import { productCommandRoutes } from './http/product-commands.ts';
import { productQueryRoutes } from './http/product-queries.ts';
import { migrate } from './postgres/migrate.ts';
import { levelsMovedBy } from './products.ts';
import { Stock } from './stock.ts';

const products = part({
  storeMigration: migrate,
  sends: [inventory.CatalogueChanged],
  create({ store, runtime }) {
    const stock = new Stock(store, runtime);
    const routes = [...productQueryRoutes(store), ...productCommandRoutes({ stock, store, ...runtime })];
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

/**
 * The service that holds products and their stock, which an order's saga reserves, sells and releases, and a refund
 * returns.
 */
export default service(inventory, [products, reservations, removedSettings]);
