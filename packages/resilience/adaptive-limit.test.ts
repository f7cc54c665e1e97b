import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { AdaptiveLimit } from './adaptive-limit.ts';

test('more calls than the limit wait, and what exceeds the queue is refused', async () => {
  const limit = new AdaptiveLimit({ clock: new VirtualClock(), initialLimit: 2, queue: 1 });
  const { promise, resolve } = Promise.withResolvers<string>();
  const [first, second, third, fourth] = [1, 2, 3, 4].map(() => limit.run(() => promise, { deadline: Infinity }));
  expect(limit.state).toMatchObject({ status: 'full', limit: 2, inFlight: 2, queued: 1 });
  await expect(fourth).rejects.toMatchObject({ code: 'overloaded' });
  resolve('ok');
  expect(await Promise.all([first, second, third])).toEqual(['ok', 'ok', 'ok']);
});

/** Simulates a server with this many workers. Each call takes a random time, and the others queue without limit. */
function openServer(workers: number, meanMs: number, seed: number) {
  const clock = new VirtualClock();
  const random = seededRandom(seed);
  const exponential = (mean: number) => -mean * Math.log(1 - random.next());
  const queue: (() => void)[] = [];
  let [busy, workedMs] = [0, 0];
  const serve = async (): Promise<void> => {
    if (busy < workers) busy += 1;
    else await new Promise<void>((resolve) => queue.push(resolve));
    const ms = exponential(meanMs);
    await clock.sleep(ms);
    workedMs += ms;
    const next = queue.shift();
    if (next) next();
    else busy -= 1;
  };
  const policy = new AdaptiveLimit({ clock });
  /** @param load the rate of calls, as a share of the server's capacity */
  return async (load: number, forMs: number) => {
    const [start, workedBefore] = [clock.now(), workedMs];
    const latencies: number[] = [];
    let refused = 0;
    while (clock.now() < start + forMs) {
      const begun = clock.now();
      policy.run(serve, { deadline: begun + 2_000 }).then(
        () => latencies.push(clock.now() - begun),
        () => (refused += 1),
      );
      await clock.sleep(exponential(meanMs / workers / load));
    }
    return {
      used: (workedMs - workedBefore) / (workers * (clock.now() - start)),
      p99: latencies.sort((one, other) => one - other)[Math.floor(latencies.length * 0.99)],
      refused: refused / (refused + latencies.length),
    };
  };
}

test.each([
  { workers: 2, meanMs: 10 },
  { workers: 8, meanMs: 40 },
  { workers: 20, meanMs: 80 },
])('under ten times the load, $workers workers of $meanMs ms go on answering at their peak', async (server) => {
  for (const seed of [1, 2, 3]) {
    const load = openServer(server.workers, server.meanMs, seed);
    expect((await load(0.7, 2_000)).refused).toBe(0);
    await load(10, 2_000);
    const during = await load(10, 3_000);
    expect(during.used).toBeGreaterThan(0.95);
    expect(during.p99).toBeLessThan(20 * server.meanMs);
    await load(0.7, 1_000);
    expect((await load(0.7, 2_000)).refused).toBeLessThan(0.01);
  }
});
