import { expect, test } from '@jest/globals';
import { orders } from '@tradewind/contracts/orders.ts';
import { handler } from '@tradewind/core/commands/handler.ts';
import { part } from '@tradewind/core/parts/custom.ts';
import { port } from '@tradewind/core/parts/port.ts';
import { service } from '@tradewind/core/services/service.ts';
import { assembleSystem } from '@tradewind/core/systems/system.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { Fault } from '@tradewind/simulation/plan/faults.ts';
import { createPlan } from '@tradewind/simulation/plan/plan.ts';
import { runSimulation } from '@tradewind/simulation/run-simulation.ts';
import { toSimulated } from '@tradewind/simulation/simulated-system.ts';
import { z } from 'zod';
import { shop } from '../loaded.ts';
import driver from './driver.ts';

/** Creates the shop with a service that notes each placed order in a port of its own. */
function shopWithLoyalty() {
  const seen = { books: new Set<Set<string>>(), opened: 0, closed: 0 };
  const book = port('points', {
    open: (): { orders: Set<string>; close(): void } => {
      throw new Error('the simulation opens no real adapter');
    },
    simulate({ durable }) {
      const kept = durable(() => new Set<string>());
      seen.books.add(kept);
      seen.opened += 1;
      return { orders: kept, close: () => void (seen.closed += 1) };
    },
  });
  const placed = new Decoder([orders.OrderPlaced]);
  const counting = part({
    uses: [book],
    store: true,
    reads: [orders.OrderPlaced],
    groups: [{ name: 'loyalty.points' }],
    create: ({ log, use }) => ({
      start: async () => [
        await log.subscribe({ group: 'loyalty.points', topics: [topicOf(orders.service)] }, async (records) => {
          for (const { envelope } of records) if (placed.find(envelope)) use(book).orders.add(envelope.correlationid);
        }),
      ],
    }),
  });
  const loyalty = contract('loyalty', { commands: { Redeem: z.object({}) } });
  const redeeming = handler([loyalty.Redeem], { create: () => () => Promise.resolve() });
  const services = [...shop.services, service(loyalty, [counting, redeeming])];
  return { seen, system: toSimulated(assembleSystem(shop, services), driver) };
}

test('faults are drawn for the processes, store, queue and group of an added service', () => {
  const { system } = shopWithLoyalty();
  const faults = JSON.stringify(Array.from({ length: 300 }, (_, seed) => createPlan(seed, system).faults));
  for (const target of ['"service":"loyalty"', '"store:loyalty"', '"loyalty.redeem"', '"loyalty.points"'])
    expect(faults).toContain(target);
});

test('an added service runs and crashes like the others, and its port keeps its durable state', async () => {
  const { seen, system } = shopWithLoyalty();
  const plan = createPlan(1, system);
  const replica = { service: 'loyalty', index: 0 };
  const faults: Fault[] = [
    { at: 600, kind: 'crash', replica, calls: 3, after: true, silent: false, downMs: 200 },
    { at: 2_000, kind: 'poison', queue: 'loyalty.redeem' },
  ];
  const outcome = await runSimulation({ ...plan, replicas: { ...plan.replicas, loyalty: 1 }, faults }, system);
  expect(outcome).toMatchObject({ breaches: [], faults: { crash: 1, poison: 1 } });
  // One extra adapter is opened to read the manifest, and never runs.
  expect(seen).toMatchObject({ opened: 3, closed: 0 });
  expect([...seen.books].map(({ size }) => size)).toEqual([0, outcome.counts['orders accepted']]);
});
