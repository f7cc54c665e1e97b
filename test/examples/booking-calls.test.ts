import path from 'node:path';
import { expect, test } from '@jest/globals';
import { loadSystem } from '@tradewind/core/systems/load.ts';
import { platformScenario } from '@tradewind/simulation/run-simulation.ts';
import { toSimulated } from '@tradewind/simulation/simulated-system.ts';
import { workload } from 'tradewind';
import { ROOT } from '../bed/versions.ts';

// This test holds the commits and messages of one booking of the hotel. Raise a count only on purpose.

const HOTEL = path.join(ROOT, 'examples/hotel');
const stay = (id: string) => ({ bookingId: id, roomId: id, card: 'visa' });

test.each([
  ['on one database', true, { 'store:bookings.append': 2, 'store:rooms.append': 1 }],
  ['as services', undefined, { 'store:bookings.append': 3, 'store:rooms.append': 1, 'tasks.publish': 1 }],
] as const)('a simulated booking %s keeps to its calls of ports', async (_, oneDatabase, expected) => {
  const booking = workload({
    visits: {
      async guest({ post, sleep }) {
        // The first booking shows that the worker is quick.
        for (const id of ['first', 'counted']) {
          await post('/rooms', { roomId: id });
          await post('/bookings', stay(id));
          await sleep(2_000);
        }
      },
    },
  });
  const scenario = platformScenario(toSimulated(await loadSystem(path.join(HOTEL, 'system.ts')), booking));
  const drawn = scenario.createPlan(1);
  const calm = { faults: [], steps: drawn.steps.slice(0, 1), replicas: { rooms: 1, bookings: 1, gateway: 1 } };
  const { breaches, lines = [] } = await scenario.run({ ...drawn, ...calm, oneDatabase }, { traced: true });
  const calls = lines
    .slice(lines.findLastIndex((line) => line.includes('asks POST /bookings')))
    .flatMap((line) => / (store:\w+\.\w+|tasks\.publish) .*counted/.exec(line)?.[1] ?? []);
  const counts = [...Map.groupBy(calls, String)].map(([call, { length }]) => [call, length]);
  expect({ breaches, ...Object.fromEntries(counts) }).toEqual({ breaches: [], ...expected });
});
