import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { message } from '@tradewind/log/conformance/harness.ts';
import { memoryParkingLot } from '@tradewind/log/parking/memory/lot.ts';
import { Parking } from '@tradewind/log/parking/parking.ts';
import { startRedriver } from '@tradewind/log/parking/redriver.ts';
import { task } from '@tradewind/tasks/conformance/harness.ts';
import { memoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import { countDeliveries } from '@tradewind/tasks/metrics.ts';
import { Registry } from 'prom-client';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { asCanary } from './canary.ts';

const wakeup = { wake: () => undefined, listen: () => () => undefined };
const createRuntime = () => ({
  clock: new VirtualClock(),
  random: seededRandom(1),
  logger: systemLogger({ level: 'silent' }),
  metrics: new Registry(),
});

test('a stable replica handles the record that a canary has parked', async () => {
  const runtime = createRuntime();
  const lot = memoryParkingLot(runtime);
  const policy = { attempts: 1, firstDelayMs: 1 };
  const ofCanary = new Parking({ ...runtime, lot: asCanary({ lot, wakeup }, runtime.clock).lot!, group: 'g', policy });
  const fail = () => Promise.reject(new TypeError('a mistake'));
  const redrivers = [startRedriver({ ...runtime, parking: ofCanary, handle: fail, everyMs: 1 })];
  await ofCanary.handleBatch(
    [{ ...message('key', 1), topic: 't', partition: 0, offset: 7, at: 0 }],
    { width: 1 },
    fail,
  );
  await runtime.clock.until(() => runtime.clock.elapsed() > 100);
  const handled: number[] = [];
  const handle = async ({ offset }: { offset: number }) => void handled.push(offset);
  redrivers.push(startRedriver({ ...runtime, parking: new Parking({ ...runtime, lot, group: 'g' }), handle }));
  await runtime.clock.until(() => handled.length > 0);
  await Promise.all(redrivers.map((each) => each.stop()));
  expect([handled, await lot.list('g', { limit: 10 })]).toEqual([[7], []]);
});

test('a canary asks once for the redrive of what others have just parked, and leaves older records to a person', async () => {
  const { clock } = createRuntime();
  const lot = memoryParkingLot({ clock });
  const failure = (at: number) => ({ code: 'handler-failed', reason: '', attempts: 1, firstAt: at, lastAt: at });
  for (const [offset, key, at] of [
    [1, 'old', clock.now() - 3_600_000],
    [2, 'new', clock.now() - 5_000],
  ] as const)
    await lot.park('g', {
      record: { ...message(key, 1), topic: 't', partition: 0, offset, at },
      key,
      failure: failure(at),
      at,
    });
  const ofCanary = asCanary({ lot, wakeup }, clock).lot!;
  await ofCanary.standing('g');
  const claimed = await lot.claim('g', 'stable', { ttlMs: 1_000, limit: 10 });
  expect(claimed.map(({ key }) => key)).toEqual(['new']);
  await lot.fail('g', claimed[0]!.id, failure(clock.now()));
  await ofCanary.standing('g');
  expect((await lot.standing('g')).wanted).toBe(false);
});

test('a command that a canary gives up is counted, and keeps its attempts for a stable replica', async () => {
  const runtime = createRuntime();
  const tasks = memoryTasks(runtime);
  await tasks.declare({
    exchanges: [{ name: 'e', kind: 'direct' }],
    queues: [{ name: 'q', retry: { attempts: 1, delayMs: 10, factor: 1, maxDelayMs: 10 } }],
    bindings: [{ exchange: 'e', queue: 'q', pattern: 'q' }],
  });
  await tasks.publish([task('e', 'q', 1)]);
  let tries = 0;
  const consume = countDeliveries(asCanary({ tasks, wakeup }, runtime.clock).tasks!, runtime.metrics);
  const canary = await consume('q', { prefetch: 1 }, async () => {
    if ((tries += 1) === 1) throw new TypeError('a mistake');
    return { type: 'dead', reason: 'a mistake' };
  });
  await runtime.clock.until(() => tries === 2);
  await canary.stop();
  const attempts: number[] = [];
  await tasks.consume('q', { prefetch: 1 }, async ({ attempt }) => (attempts.push(attempt), { type: 'done' }));
  await runtime.clock.until(() => attempts.length > 0);
  expect([attempts, await tasks.deadLetters('q', 10)]).toEqual([[1], []]);
  expect(await runtime.metrics.metrics()).toMatch(/outcome="failed"\} 1\n.*outcome="dead"\} 1/);
  await tasks.close();
});
