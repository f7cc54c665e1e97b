import { afterEach, expect, test } from '@jest/globals';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { createServicesClient } from './services-client.ts';

/** The period in which Linux grants a container its share of CPU. */
const PERIOD_MS = 100;
const PROBE_CPU_MS = 0.3;
const MEAN_WRITE_CPU_MS = 7;

/** A process with a CPU limit. Its event loop works on all requests that have come, and then answers them together. */
class Pod {
  millicores = 1_000;
  hangs = false;
  /** When each write arrived. */
  readonly writes: number[] = [];
  readonly #clock: VirtualClock;
  readonly #random: { next(): number };
  #next: { cpuMs: number; done: Promise<void> } | undefined;
  #last = Promise.resolve();

  constructor(clock: VirtualClock, seed: number) {
    this.#clock = clock;
    this.#random = seededRandom(seed);
  }

  readonly handle: Handler = async ({ method }) => {
    if (method === 'POST') this.writes.push(this.#clock.now());
    const pass = (this.#next ??= { cpuMs: 0, done: (this.#last = this.#last.then(() => this.#work())) });
    pass.cpuMs += method === 'POST' ? -MEAN_WRITE_CPU_MS * Math.log(1 - this.#random.next()) : PROBE_CPU_MS;
    await pass.done;
    return { status: 200, headers: {}, body: '' };
  };

  async #work(): Promise<void> {
    const cpuMs = this.#next?.cpuMs ?? 0;
    this.#next = undefined;
    const quotaMs = (PERIOD_MS * this.millicores) / 1_000;
    await this.#clock.sleep(Math.floor(cpuMs / quotaMs) * PERIOD_MS + Math.ceil(cpuMs % quotaMs));
    if (this.hangs) await new Promise(() => undefined);
  }
}

const opened: { close(): Promise<void> }[] = [];
afterEach(() => opened.pop()?.close());

function open() {
  const clock = new VirtualClock();
  const pods = Array.from({ length: 4 }, (_, at) => new Pod(clock, at + 1));
  const endpoints = pods.map((_, at) => ({ origin: String(at) }));
  const http = createInProcessHttpClient((origin) => pods[Number(origin)]?.handle, clock);
  const logger = systemLogger({ level: 'silent' });
  const client = createServicesClient({
    http,
    probes: http,
    endpointsOf: () => endpoints,
    clock,
    random: seededRandom(1),
    logger,
  });
  opened.push(client);
  const request = { service: 'orders', method: 'POST', path: '/', headers: {}, repeatable: true };
  const arrivals = () => pods.reduce((sum, { writes }) => sum + writes.length, 0);

  /** Keeps some writes in flight for a time. */
  async function write(inFlight: number, forMs: number, deadlineMs = 10_000) {
    const [until, before, times] = [clock.now() + forMs, arrivals(), [] as number[]];
    let failed = 0;
    const writeOn = async () => {
      for (let begun = clock.now(); begun < until; begun = clock.now()) {
        await client.send({ ...request, deadline: begun + deadlineMs }).catch(() => (failed += 1));
        times.push(clock.now() - begun);
      }
    };
    await Promise.all(Array.from({ length: inFlight }, writeOn));
    return { writes: times.length, failed, copies: arrivals() - before - times.length, slowestMs: Math.max(...times) };
  }
  const limit = (millicores: number) => pods.forEach((pod) => (pod.millicores = millicores));
  const hang = () => Object.assign(pods[0] ?? {}, { hangs: true });
  const lastWriteAt = () => pods[0]?.writes.at(-1) ?? NaN;
  const ejections = () => client.services()['orders']?.ejections;
  return { clock, write, limit, hang, lastWriteAt, ejections };
}

test('pods that are short of CPU get no second copy of a write, and are not ejected', async () => {
  const { write, limit, ejections } = open();
  await write(8, 300);
  limit(250);
  await write(32, 3_000);
  expect(await write(32, 15_000)).toMatchObject({ copies: 0, failed: 0 });
  expect(ejections()).toBe(0);
});

test('when a quick pod hangs, its writes go elsewhere within 0.6 s, and it is ejected', async () => {
  const { clock, write, hang, lastWriteAt, ejections } = open();
  await write(8, 1_000);
  const hungAt = clock.now();
  hang();
  const { slowestMs, failed } = await write(8, 1_500);
  expect(lastWriteAt() - hungAt).toBeLessThan(250);
  expect(slowestMs).toBeLessThan(600);
  expect({ failed, ejections: ejections() }).toEqual({ failed: 0, ejections: 1 });
});

test.each([10_000, 2_200])(
  'when a slow pod hangs, it soon gets no more writes, and those with %d ms are answered',
  async (ms) => {
    const { clock, write, limit, hang, lastWriteAt, ejections } = open();
    await write(8, 300);
    limit(250);
    await write(32, 3_000);
    limit(100);
    await write(32, 5_000);
    limit(1_000);
    const hungAt = clock.now();
    hang();
    const { failed } = await write(32, 1_000, ms);
    await write(1, 10_000);
    expect(lastWriteAt() - hungAt).toBeLessThan(500);
    expect({ failed, ejections: ejections() }).toEqual({ failed: 0, ejections: 1 });
  },
);
