import { expect, test } from '@jest/globals';
import { play, withVisit } from '@tradewind/simulation/conformance/play.ts';
import { aggregate, contract, id, on, post, saga, service, z, type Part } from 'tradewind';

const order = z.object({ orderId: id });
const shop = contract('shop', { commands: { Place: order }, events: { Placed: order } });
const depot = contract('depot', { commands: { Ship: order }, events: { Shipped: order } });
const orders = aggregate(shop, 'order', { id: 'orderId', initial: {}, decide: { Place: shop.Placed }, evolve: {} });
const parcels = aggregate(depot, 'parcel', { id: 'orderId', initial: {}, decide: { Ship: depot.Shipped }, evolve: {} });
const shipping = saga(depot, 'shipping', { input: order, id: 'orderId' }).step(depot.Ship, {
  done: depot.Shipped,
  mayStay: true,
});

test.each<[string, Part]>([
  ['saga', shipping.startOn(shop.Placed, (data) => data, { from: 'now' })],
  ['reaction', on(shop.Placed, { from: 'now' }).send(depot.Ship)],
])("a %s with from: 'now' gets a later event whose writer's clock is behind", async (_, part) => {
  const services = [service(shop, [orders, post('/orders', shop.Place)]), service(depot, [parcels, part])];
  const simulated = withVisit(services, ({ post: send }) => send('/orders', { orderId: 'o1' }));
  const replica = { service: 'shop', index: 0 };
  const { breaches, seen } = await play(simulated, [{ kind: 'clock-jump', at: 0, replica, ms: 5_000, byMs: -15_000 }]);
  expect(breaches).toEqual([]);
  expect(seen).toMatchObject({ 'depot.Shipped': 1 });
});
