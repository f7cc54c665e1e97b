import type { ShopStore } from '../../shop/http.ts';
import { openBackends, serveShop } from '../../shop/serve.ts';
import { serveHandlers } from '../handlers.ts';
import { readObjectStates } from './object-states.ts';
import { customers } from './customers.ts';
import { imbalances } from './imbalances.ts';
import { products } from './products.ts';
import { orderSaga } from './saga.ts';

/** The shop on Restate without a database: virtual objects keep its state. The data folder is given as argument. */
const [, , folder = ''] = process.argv;
const { provider, close } = await openBackends(folder);
const [accepted, ended] = [new Set<string>(), new Set<string>()];
const restate = await serveHandlers(
  [orderSaga(provider, (orderId) => ended.add(orderId)), customers, products],
  `${folder}/restate`,
);
const store: ShopStore = {
  addProduct: async () => undefined, // A product needs no registration, since it exists with its first delivery.
  receive: async ({ key, productId, quantity }) =>
    void (await restate.call(`/products/${productId}/receive`, quantity, key)),
  addCustomer: async (customerId, limit) => void (await restate.call(`/customers/${customerId}/register`, limit)),
  async ordersSince(time) {
    await restate.countInFlight(); // A workflow that has returned may not have ended yet.
    return [...(await readObjectStates(restate)).orders.values()]
      .filter(({ placedAt }) => placedAt > time)
      .map(({ orderId, status, reason, placedAt, settledAt }) => ({
        orderId,
        status,
        placedAt,
        ...(reason && { reason }),
        ...(settledAt !== undefined && { settledAt }),
      }));
  },
};
await serveShop(
  store,
  {
    async start(order) {
      await restate.call(`/orders/${order.orderId}/run/send`, order);
      accepted.add(order.orderId);
    },
    ended: () => ended.size,
  },
  {
    async check() {
      const calls = await restate.countInFlight();
      return [
        ...imbalances(await readObjectStates(restate), accepted),
        ...(calls === 0 ? [] : [`${calls} calls have not ended`]),
      ];
    },
    async stop() {
      await restate.stop();
      await close();
    },
  },
);
