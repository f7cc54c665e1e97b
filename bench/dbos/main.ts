import { DBOS } from '@dbos-inc/dbos-sdk';
import { settleOrder, type NewOrder } from '../shop/saga.ts';
import { openBackends, serveShop } from '../shop/serve.ts';
import { openTables } from '../shop/table-store.ts';
import { launchDbos, step } from './launch.ts';

/** The shop on DBOS in this process, with the data folder given as argument. */
const [, , folder = ''] = process.argv;
const { url, provider, close } = await openBackends(folder, ['shop']);
const tables = await openTables({ url: url('shop'), connections: Number(process.env.SHOP_CONNECTIONS || 10) });
const saga = DBOS.registerWorkflow((order: NewOrder) => settleOrder(order, step, { ask: tables.ask, provider }), {
  name: 'order-saga',
});
await launchDbos('shop', url('shop'));
let ended = 0;
await serveShop(
  tables.store,
  {
    async start(order, key) {
      const handle = await DBOS.startWorkflow(saga, { workflowID: key })(order);
      void handle.getResult().then(() => {
        ended += 1;
      });
    },
    ended: () => ended,
  },
  {
    check: () => tables.imbalances(),
    async stop() {
      await DBOS.shutdown();
      await tables.close();
      await close();
    },
  },
);
