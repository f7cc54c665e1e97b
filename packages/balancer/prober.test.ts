import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { VirtualClock } from '../../test/virtual-clock.ts';
import { createServicesClient } from './services-client.ts';

test('replicas that nobody calls are probed seldom, until one is called or fails', async () => {
  const clock = new VirtualClock();
  const endpoints = [{ origin: 'a' }, { origin: 'b' }];
  let [probesOfA, statusOfB] = [0, 200];
  const send = ({ service }: { service: string }) => {
    if (service === 'a') probesOfA += 1;
    return Promise.resolve({ status: service === 'a' ? 200 : statusOfB, headers: {}, body: Buffer.from('{}') });
  };
  const client = createServicesClient({
    http: { send },
    probes: { send },
    endpointsOf: () => endpoints,
    clock,
    random: seededRandom(1),
    logger: systemLogger({ level: 'silent' }),
  });
  const call = (path: string) =>
    client.send({ service: 'orders', method: 'GET', path, headers: {}, deadline: clock.now() + 1_000 });
  const countProbes = async (ms: number) => {
    probesOfA = 0;
    await clock.sleep(ms);
    return probesOfA;
  };
  try {
    await call('/orders');
    expect(await countProbes(11_000)).toBeGreaterThan(35);
    await call('/health/ready');
    expect(await countProbes(10_000)).toBeLessThan(7);
    await call('/orders');
    expect(await countProbes(1_000)).toBeGreaterThan(2);
    await clock.sleep(20_000);
    statusOfB = 503;
    await clock.sleep(3_000);
    expect(client.endpoints()['orders']?.[1]?.health.status).toBe('ejected');
    expect(await countProbes(1_000)).toBeGreaterThan(2);
  } finally {
    await client.close();
  }
});
