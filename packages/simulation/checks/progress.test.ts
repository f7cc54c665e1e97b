import { expect, test } from '@jest/globals';
import { aggregate, contract, id, post, saga, service, z } from 'tradewind';
import { play, withVisit } from '../conformance/play.ts';

test('a step that is answered after an outage is no breach while a wait alongside it goes on', async () => {
  const order = z.object({ orderId: id });
  const depot = contract('depot', {
    commands: { Pack: order, Collect: order },
    events: { Packed: order, Collected: order },
  });
  const shop = contract('shop', {});
  const decide = { Pack: depot.Packed, Collect: depot.Collected };
  const parcel = aggregate(depot, 'parcel', { id: 'orderId', initial: {}, decide, evolve: {} });
  const ordering = saga(shop, 'order', { input: order, id: 'orderId' })
    .waitFor(depot.Collected, { key: 'orderId' })
    .step(depot.Pack, { done: depot.Packed, mayStay: true, alongside: true });
  const services = [service(depot, [parcel]), service(shop, [post('/orders', ordering)])];
  const simulated = withVisit(services, ({ post: send }) => send('/orders', { orderId: 'o1' }));
  const { breaches, seen } = await play(simulated, [{ kind: 'away', at: 0, absentee: 'depot', awayMs: 21_600_000 }]);
  expect(breaches).toEqual([]);
  expect(seen).toMatchObject({ 'depot.Packed': 1 });
});
