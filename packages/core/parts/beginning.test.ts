import { expect, test } from '@jest/globals';
import { play, withVisit } from '@tradewind/simulation/conformance/play.ts';
import type { Fault } from '@tradewind/simulation/plan/faults.ts';
import { aggregate, contract, id, on, post, saga, schedule, service, z, type Part } from 'tradewind';

const order = z.object({ orderId: id });
const shop = contract('shop', { commands: { Place: order }, events: { Placed: order } });
const depot = contract('depot', { commands: { Ship: order }, events: { Shipped: order } });
const orders = aggregate(shop, 'order', { id: 'orderId', initial: {}, decide: { Place: shop.Placed }, evolve: {} });
const parcels = aggregate(depot, 'parcel', { id: 'orderId', initial: {}, decide: { Ship: depot.Shipped }, evolve: {} });
const shipping = saga(depot, 'shipping', { input: order, id: 'orderId' }).step(depot.Ship, {
  done: depot.Shipped,
  mayStay: true,
});
const yearly = { key: 'orderId', startOn: shop.Placed, every: 'year', atStart: true, missed: 'all' } as const;

const parts: [string, Part][] = [
  ['saga', shipping.startOn(shop.Placed, (data) => data, { from: 'now' })],
  ['reaction', on(shop.Placed, { from: 'now' }).send(depot.Ship)],
  ['schedule', schedule('yearly', { ...yearly, send: depot.Ship, data: (_, data) => data })],
];

async function expectShipped(part: Part, ...more: Fault[]): Promise<void> {
  const services = [service(shop, [orders, post('/orders', shop.Place)]), service(depot, [parcels, part])];
  const simulated = withVisit(services, ({ post: send }) => send('/orders', { orderId: 'o1' }));
  const replica = { service: 'shop', index: 0 };
  const behind: Fault = { kind: 'clock-jump', at: 0, replica, ms: 5_000, byMs: -15_000 };
  // On one database, the log has the database's clock.
  const { breaches, seen } = await play(simulated, [behind, ...more], more.length > 0 ? { oneDatabase: true } : {});
  expect(breaches).toEqual([]);
  expect(seen).toMatchObject({ 'depot.Shipped': 1 });
}

test.each(parts)("a new %s gets a later event whose writer's clock is behind", (_, part) => expectShipped(part));

test.each(parts)("a new %s gets it too if the log's clock is behind as well", (_, part) =>
  expectShipped(part, { kind: 'database-clock-jump', at: 0, byMs: -15_000 }),
);
