import { customers } from '@tradewind/contracts/customers.ts';
import { ofOrder } from '@tradewind/contracts/lineage.ts';
import { switches } from '@tradewind/contracts/switches.ts';
import { part } from '@tradewind/declaration/parts/custom.ts';
import { handler } from '@tradewind/declaration/parts/handler.ts';
import { service } from '@tradewind/declaration/service.ts';
import { Customers } from './customers.ts';
import { customerRoutes } from './http/customer-routes.ts';
import { Names } from './http/names.ts';
import { problems } from './http/problems.ts';

const accounts = part({
  uses: [switches],
  create({ store: opening, personal, runtime, use }) {
    // A name stays sealed in the customer's state, so that an order never waits for a key. Only routes open it.
    const store = personal?.leaveSealed(opening) ?? opening;
    const all = new Customers(store, runtime);
    const routes = customerRoutes({
      customers: all,
      store,
      names: new Names(personal),
      switched: use(switches),
      ...runtime,
    });
    return { value: all, routes, problems };
  },
});

const credit = handler(
  [customers.ReserveCredit, customers.ReleaseCredit, customers.UseCredit, customers.RestoreCredit],
  {
    uses: [accounts],
    create({ use }) {
      const all = use(accounts);
      return (command, { lineage, inbox }) => {
        // Credit can be used only while it is reserved, so a duplicate UseCredit changes nothing and needs no inbox
        // row.
        const effects = () => (command.type === 'UseCredit' ? {} : { inbox });
        return all.change(command, { lineage: ofOrder(lineage, command.data), effects });
      };
    },
  },
);

/**
 * The service that holds customers and their credit, which an order's saga reserves, uses and releases, and a refund
 * restores.
 */
export default service(customers, [accounts, credit]);
