import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { Limiter, type Permit } from './limiter.ts';

test('two processes that begin to wait at the same moment do not each leave the slot to the other', async () => {
  const clock = new VirtualClock();
  const store = memoryEventStore({ topic: 'mails', name: 'mails', clock, wakeup: localWakeup() });
  const runtime = { clock, random: seededRandom(1), logger: pino({ level: 'silent' }), metrics: new Registry() };
  const start = () => new Limiter({ runtime, store }, { worker: 'mails.send', limits: { atOnce: 1 }, prefetch: 20 });
  const first = await start().acquire('');
  const limiters = [start(), start()];
  let calls = 0;
  const call = (permit: Permit | undefined) => ((calls += 1), permit?.release());
  for (const limiter of limiters) limiter.acquire('').then(call, () => undefined);
  await clock.sleep(500);
  const whileHeld = calls;
  first?.release();
  await clock.sleep(500);
  for (const limiter of limiters) limiter.stop();
  expect([whileHeld, calls]).toEqual([0, 2]);
});
