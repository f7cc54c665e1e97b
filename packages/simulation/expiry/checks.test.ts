import { expect, test } from '@jest/globals';
import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { post } from '@tradewind/core/routes/post.ts';
import { saga } from '@tradewind/core/sagas/saga.ts';
import { service } from '@tradewind/core/services/service.ts';
import { assembleSystem, system } from '@tradewind/core/systems/system.ts';
import { workload } from '@tradewind/core/systems/workload.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { play } from '../conformance/play.ts';
import { toSimulated } from '../simulated-system.ts';

test('an early event whose saga never starts may expire, and a saga that waits stays', async () => {
  const order = z.object({ orderId: z.string() });
  const shop = contract('shop', { commands: { Pay: order }, events: { Paid: order } });
  const payment = aggregate(shop, 'payment', { id: 'orderId', initial: {}, decide: { Pay: shop.Paid }, evolve: {} });
  const ordering = saga(shop, 'order', { input: order, id: 'orderId' }).waitFor(shop.Paid, {
    key: 'orderId',
    early: true,
  });
  const kept = { retention: '90d' } as const;
  const services = [service(shop, [payment, ordering, post('/payments', shop.Pay), post('/orders', ordering)], kept)];
  const visits = workload({
    count: 1,
    visits: {
      visit: ({ post: send }) => Promise.all([send('/payments', { orderId: 'a' }), send('/orders', { orderId: 'b' })]),
    },
  });
  const { breaches } = await play(
    toSimulated(assembleSystem(system('sample', { services, ...kept }), services), visits),
    [],
  );
  expect(breaches).toEqual([]);
});

test("a pass that was killed is finished before it is judged, although the databases' clock is behind", async () => {
  const order = z.object({ orderId: z.string() });
  const shop = contract('shop', { commands: { Pay: order }, events: { Paid: order } });
  const payment = aggregate(shop, 'payment', { id: 'orderId', initial: {}, decide: { Pay: shop.Paid }, evolve: {} });
  const ordering = saga(shop, 'order', { input: order, id: 'orderId' })
    .step(shop.Pay, { done: shop.Paid, mayStay: true })
    .wait('1h');
  const kept = { retention: '90d' } as const;
  const services = [service(shop, [payment, ordering, post('/orders', ordering)], kept)];
  const visits = workload({ count: 1, visits: { visit: ({ post: send }) => send('/orders', { orderId: 'a' }) } });
  const simulated = toSimulated(assembleSystem(system('sample', { services, ...kept }), services), visits);
  // This seed kills the last pass before it has deleted the saga.
  const { breaches, counts } = await play(simulated, [{ kind: 'database-clock-jump', at: 0, byMs: -35_000 }], {
    seed: 7,
  });
  expect(breaches).toEqual([]);
  expect(counts['expired sagas and aggregates']).toBe(1);
});
