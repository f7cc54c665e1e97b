import { expect, test } from '@jest/globals';
import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { post } from '@tradewind/core/routes/post.ts';
import { describeOutage } from '@tradewind/core/sagas/outages.ts';
import { saga } from '@tradewind/core/sagas/saga.ts';
import { service } from '@tradewind/core/services/service.ts';
import { assembleSystem, system } from '@tradewind/core/systems/system.ts';
import { workload } from '@tradewind/core/systems/workload.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { createPlan } from '../plan/plan.ts';
import { runSimulation } from '../run-simulation.ts';
import { toSimulated, type SimulatedSystem } from '../simulated-system.ts';
import { formatSpan } from '../story/format.ts';
import { listOutages } from './outages.ts';

const trip = z.object({ tripId: z.string() });
const seats = contract('seats', {
  commands: { Hold: trip, Free: trip, Pay: trip },
  events: { Held: trip, Freed: trip, Paid: trip },
});
const trips = contract('trips', { events: { Cancelled: trip, LegCancelled: trip } });
const begun = saga(trips, 'trip', { input: trip, id: 'tripId', cancelled: trips.Cancelled });
const leg = saga(trips, 'leg', { input: trip, id: 'tripId', cancelled: trips.LegCancelled }).step(seats.Hold, {
  done: seats.Held,
  timeout: '6s',
  attempts: 2,
  mayStay: true,
});
const [held, paid] = [{ done: seats.Held }, { key: 'tripId' }] as const;

/** A system in which one trip is started and paid. Its `STEP_TIMEOUT_MS` is 4 s. */
function systemWith(travelling: typeof begun | typeof leg): SimulatedSystem {
  const decide = { Hold: seats.Held, Free: seats.Freed, Pay: seats.Paid };
  const seat = aggregate(seats, 'seat', { id: 'tripId', initial: {}, decide, evolve: {} });
  const services = [service(seats, [seat, post('/payments', seats.Pay)]), service(trips, [post('/trips', travelling)])];
  const visits = {
    async traveller({ post: send }: { post(path: string, body: object): Promise<unknown> }) {
      for (const path of ['/trips', '/payments']) await send(path, { tripId: 't1' });
    },
  };
  const given = workload({ count: 1, visits, settings: { STEP_TIMEOUT_MS: '4000' } });
  return toSimulated(assembleSystem(system('travel', { services }), services), given);
}

const outageOf = (simulated: SimulatedSystem) => listOutages(simulated).find((each) => each.saga === 'trip')!;

/** Starts the trip at the beginning of an outage. @returns the cancellations, after the ledger has found no breach */
async function cancellationsAfter(simulated: SimulatedSystem, target: 'log' | 'tasks', ms: number) {
  const drawn = createPlan(1, simulated);
  const { breaches, seen = {} } = await runSimulation(
    {
      ...drawn,
      replicas: { seats: 1, trips: 1, gateway: 1 },
      steps: drawn.steps.map((step) => ({ ...step, at: 1 })),
      faults: [{ kind: 'outage', target, at: 0, ms }],
    },
    simulated,
  );
  expect(breaches).toEqual([]);
  return Object.keys(trips.events).filter((name) => seen[`trips.${name}`]);
}

/** After an outage, relays and consumers need up to this long to find their server again. */
const RECONNECT_MS = 3_000;

test.each([
  {
    says: 'outlasts an outage of 12 s. Then hold has had 3 attempts of 4 s, and the saga is cancelled.',
    declared: begun.step(seats.Hold, { ...held, attempts: 3 }).undo(seats.Free, { done: seats.Freed, timeout: '1s' }),
    cancels: ['Cancelled'],
  },
  {
    says: 'outlasts an outage of 10 s. Then second has had its one attempt of 10 s, and the saga is cancelled.',
    declared: begun
      .step(seats.Hold, { ...held, timeout: '1s', retired: true, mayStay: true })
      .step(seats.Hold, { ...held, name: 'first', timeout: '1m', mayStay: true })
      .step(seats.Free, {
        done: seats.Freed,
        name: 'second',
        timeout: '10s',
        attempts: 1,
        alongside: true,
        mayStay: true,
      }),
    cancels: ['Cancelled'],
  },
  {
    says: 'outlasts an outage of 12 s. Then hold has had 3 attempts of 4 s, and the saga is cancelled.',
    declared: begun.repeat(
      'rounds',
      (round) =>
        round.step(seats.Hold, { ...held, attempts: 3, each: () => [1, 2], data: (input) => input, mayStay: true }),
      {
        until: () => true,
        atMost: 3,
      },
    ),
    cancels: ['Cancelled'],
  },
  {
    says: 'outlasts an outage of 12 s. Then hold of the child leg has had 2 attempts of 6 s, and the saga is cancelled.',
    declared: begun.child(leg),
    cancels: ['Cancelled', 'LegCancelled'],
  },
  {
    says: 'outlasts an outage of 12 s. Then hold of the child leg has had 2 attempts of 6 s, and the saga goes on with a cancelled child.',
    declared: begun.wait('1ms').confirm().child(leg, { tolerated: true }),
    cancels: ['LegCancelled'],
  },
] as const)(
  '$says A shorter outage of the work queue cancels nothing, and a longer one does',
  async ({ declared, says, cancels }) => {
    const simulated = systemWith(declared as never);
    const outage = outageOf(simulated);
    expect(describeOutage(outage, formatSpan).join(' ')).toBe(says);
    expect(await cancellationsAfter(simulated, 'tasks', outage.outlastsMs! - RECONNECT_MS)).toEqual([]);
    expect(await cancellationsAfter(simulated, 'tasks', outage.outlastsMs! + 1_000)).toEqual(cancels);
  },
);

test('a longer outage of the log cancels nothing, since the answers were stored in time', async () => {
  const simulated = systemWith(
    begun
      .waitFor(seats.Paid, { ...paid, timeout: '9s' })
      .step(seats.Hold, { ...held, alongside: true, mayStay: true }) as never,
  );
  expect(describeOutage(outageOf(simulated), formatSpan).join(' ')).toBe(
    'outlasts an outage of 9 s. Then paid has reached its deadline, and the saga is cancelled. A short outage at the deadline of paid can make its event late, and then the saga is cancelled.',
  );
  expect(await cancellationsAfter(simulated, 'log', 20_000)).toEqual([]);
});

test('endless attempts, waits without a deadline and steps after the confirmation outlast any outage', async () => {
  const declared = begun
    .step(seats.Hold, { ...held, timeout: '1s', attempts: Infinity, mayStay: true })
    .wait('1s', { alongside: true })
    .waitFor(seats.Paid, paid)
    .confirm()
    .step(seats.Free, { done: seats.Freed, timeout: '1s' });
  const simulated = systemWith(declared as never);
  expect(outageOf(simulated)).toEqual({ service: 'trips', saga: 'trip', outlastsMs: null, deadlines: [] });
  expect(await cancellationsAfter(simulated, 'log', 30_000)).toEqual([]);
});

test('a computed deadline gives no figure, and is named', () => {
  const declared = begun.waitFor(seats.Paid, { ...paid, until: (_, __, { now }) => now + 1_000, tolerated: true });
  expect(describeOutage(outageOf(systemWith(declared as never)), formatSpan)).toEqual([
    'outlasts any outage that ends before a deadline.',
    'A short outage at the deadline of paid can make its event late, and then the saga goes on without the event.',
  ]);
});
