import { expect, test } from '@jest/globals';
import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { post } from '@tradewind/core/routes/post.ts';
import { saga } from '@tradewind/core/sagas/saga.ts';
import { service } from '@tradewind/core/services/service.ts';
import { assembleSystem, system } from '@tradewind/core/systems/system.ts';
import { workload } from '@tradewind/core/systems/workload.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { createPlan, createRestorePlan } from '../plan/plan.ts';
import { ALL_DATABASES } from '../plan/targets.ts';
import { runSimulation } from '../run-simulation.ts';
import { toSimulated, type SimulatedSystem } from '../simulated-system.ts';

const trip = z.object({ tripId: z.string() });
const seats = contract('seats', { commands: { Hold: trip, Pay: trip }, events: { Held: trip, Paid: trip } });
const trips = contract('trips', { events: { Cancelled: trip } });

function travel(): SimulatedSystem {
  const decide = { Hold: seats.Held, Pay: seats.Paid };
  const travelling = saga(trips, 'trip', { input: trip, id: 'tripId', cancelled: trips.Cancelled })
    .step(seats.Hold, { done: seats.Held, mayStay: true })
    .step(seats.Pay, { done: seats.Paid, mayStay: true });
  const services = [
    service(seats, [aggregate(seats, 'seat', { id: 'tripId', initial: {}, decide, evolve: {} })]),
    service(trips, [post('/trips', travelling)]),
  ];
  const visits = {
    async traveller({ post: send }: { post(path: string, body: object): Promise<unknown> }) {
      await send('/trips', { tripId: 't1' });
    },
  };
  const assembled = assembleSystem(system('travel', { services }), services);
  return toSimulated(assembled, workload({ count: 1, visits }));
}

test('some seeds have a slow server, but none with an absence or a disaster', () => {
  const slowSeeds = (create: typeof createPlan, simulated: SimulatedSystem) =>
    Array.from({ length: 200 }, (_, seed) => create(seed, simulated).faults.map(({ kind }) => kind)).filter((kinds) =>
      kinds.includes('slow-server'),
    );
  const simulated = travel();
  expect(slowSeeds(createPlan, simulated).length).toBeGreaterThan(8);
  expect(slowSeeds(createPlan, simulated).flat()).not.toContain('away');
  expect(slowSeeds(createRestorePlan, simulated)).toEqual([]);
});

test.each([ALL_DATABASES, 'log', 'tasks'])('a saga takes longer while %s is slow, and still ends', async (server) => {
  const simulated = travel();
  const drawn = createPlan(1, simulated);
  const { breaches, seen, simulatedMs, drainedMs } = await runSimulation(
    {
      ...drawn,
      replicas: { seats: 2, trips: 2, gateway: 1 },
      steps: drawn.steps.map((step) => ({ ...step, at: 1 })),
      faults: [{ kind: 'slow-server', server, at: 0, slowMs: 300_000, stallMs: 4_000, runsMs: 1 }],
    },
    simulated,
  );
  expect(breaches).toEqual([]);
  expect(seen).toMatchObject({ 'seats.Paid': 1, 'trips.Cancelled': 0 });
  expect(simulatedMs - (drainedMs ?? 0)).toBeGreaterThan(8_000);
});
