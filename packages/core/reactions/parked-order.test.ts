import { expect, test } from '@jest/globals';
import { play, withVisit } from '@tradewind/simulation/conformance/play.ts';
import { aggregate, contract, id, on, post, saga, service, z } from 'tradewind';

const price = z.object({ saleId: id, productId: id, cents: z.int() });
const catalog = contract('catalog', { commands: { SetPrice: price }, events: { PriceSet: price } });
const product = aggregate(catalog, 'product', {
  id: 'productId',
  initial: {},
  decide: { SetPrice: catalog.PriceSet },
  evolve: {},
});
const sale = saga(catalog, 'sale', { input: price, id: 'saleId' }).step(catalog.SetPrice, {
  done: catalog.PriceSet,
  mayStay: true,
});

test("an ordered reaction lets no later event of an aggregate pass a saga's event that is parked", async () => {
  const offered: number[] = [];
  const offer = on(catalog.PriceSet).run(({ cents }) => void offered.push(cents), {
    limits: { each: { by: 'productId', atOnce: 1 } },
  });
  const routes = [post('/sales', sale), post('/prices', catalog.SetPrice)];
  const services = [service(catalog, [product, sale, ...routes]), service(contract('feed'), [offer])];
  const simulated = withVisit(services, async ({ post: send, sleep }) => {
    await send('/sales', { saleId: 'spring', productId: 'tea', cents: 100 });
    await sleep(500);
    await send('/prices', { saleId: 'none', productId: 'tea', cents: 200 });
  });
  const poison = { group: 'feed.on.price-set', of: 'spring', as: 'tradewind.catalog.price-set', ms: 3_000 };
  const { breaches, faults } = await play(simulated, [{ kind: 'poison-record', at: 0, ...poison }]);
  expect(faults).toMatchObject({ 'poison-record': 1 });
  expect(offered).toEqual([100, 200]);
  expect(breaches).toEqual([]);
});
