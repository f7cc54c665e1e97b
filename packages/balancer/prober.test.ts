import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { VirtualClock } from '../../test/virtual-clock.ts';
import { Balancer } from './balancer.ts';
import { Prober } from './prober.ts';

test('replicas that nobody calls are probed seldom, until one is called or fails', async () => {
  const clock = new VirtualClock();
  const balancer = new Balancer({ endpoints: [{ origin: 'a' }, { origin: 'b' }], strategy: ([first]) => first, clock });
  let [probesOfA, statusOfB] = [0, 200];
  const send = ({ service }: { service: string }) => {
    if (service === 'a') probesOfA += 1;
    return Promise.resolve({ status: service === 'a' ? 200 : statusOfB, headers: {}, body: Buffer.from('{}') });
  };
  const prober = new Prober(balancer, { http: { send }, clock, random: seededRandom(1) });
  const countProbes = async (ms: number) => {
    probesOfA = 0;
    await clock.sleep(ms);
    return probesOfA;
  };
  try {
    expect(await countProbes(11_000)).toBeGreaterThan(35);
    expect(await countProbes(10_000)).toBeLessThan(7);
    balancer.choose('')?.end('answered');
    expect(await countProbes(1_000)).toBeGreaterThan(2);
    await clock.sleep(20_000);
    statusOfB = 503;
    await clock.sleep(3_000);
    expect(balancer.endpoints[1]?.health.status).toBe('ejected');
    expect(await countProbes(1_000)).toBeGreaterThan(2);
  } finally {
    await prober.stop();
  }
});
