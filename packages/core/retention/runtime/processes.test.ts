import { expect, test } from '@jest/globals';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { newEvent } from '@tradewind/event-store/conformance/harness.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { contract } from '@tradewind/messages/contract.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import { Registry } from 'prom-client';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { service } from '../../services/service.ts';
import { planPeriod, startedPeriod } from './periods.ts';
import { registerProcess } from './processes.ts';

test.each([
  ['90d', '6m'],
  ['90d', '3650d'],
  [undefined, '6m'],
] as const)('the period %s holds again once a canary with %s has gone', async (own, ofCanary) => {
  const clock = new VirtualClock();
  const store = memoryEventStore({ topic: 't', name: 'n', clock });
  const runtime = { clock, random, logger: systemLogger({ level: 'silent' }), metrics: new Registry() };
  const start = async (retention: Duration | undefined) => {
    const process = await registerProcess(service(contract('n'), [], { retention }), store, runtime, false);
    if (retention) await (await planPeriod(store, retention, clock.now())).save();
    return process;
  };
  const staying = await start(own);
  await store.append([{ stream: 'a', expected: 0, events: [newEvent(1)] }]);
  await clock.sleep(2 * 86_400_000);
  const canary = await start(ofCanary);
  await clock.sleep(700_000);
  expect((await startedPeriod.read(store)).data).toBe(ofCanary);

  await canary.close();
  await clock.sleep(2 * 86_400_000);
  expect((await startedPeriod.read(store)).data).toBe(own);
  expect((await planPeriod(store, '6m', clock.now())).grace.pending?.until).toBe(clock.now() + 86_400_000);
  await staying.close();
});
