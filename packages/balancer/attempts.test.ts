import { expect, test } from '@jest/globals';
import { httpErrors, type HttpRequest, type HttpResponse } from '@tradewind/chassis/http/client.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import type { Endpoint } from './endpoint.ts';
import { createServicesClient, type ServicesClientOptions } from './services-client.ts';

const reply = (status: number): HttpResponse => ({ status, headers: {}, body: Buffer.alloc(0) });
const two: Endpoint[] = [{ origin: 'a' }, { origin: 'b' }];

/** Creates a service whose endpoints answer each attempt as `serve` says. */
function open(
  serve: (attempt: number, request: HttpRequest) => Promise<HttpResponse>,
  { endpoints = two, ...more }: { endpoints?: Endpoint[] } & Partial<ServicesClientOptions> = {},
) {
  const clock = new VirtualClock();
  const arrived: string[] = [];
  const client = createServicesClient({
    http: { send: (request) => serve(arrived.push(request.service), request) },
    probes: { send: () => Promise.resolve(reply(200)) },
    endpointsOf: () => endpoints,
    clock,
    random: seededRandom(1),
    logger: systemLogger({ level: 'silent' }),
    ...more,
  });
  const ask = (request: Partial<HttpRequest> = {}) =>
    client
      .send({ service: 'shop', method: 'GET', path: '/', headers: {}, deadline: clock.now() + 10_000, ...request })
      .then(
        ({ status }) => status,
        (error: { code: string }) => error.code,
      );
  return { clock, client, arrived, ask };
}

const broken = () => Promise.reject(httpErrors.error('http-interrupted'));
const refused = () => Promise.resolve(reply(503));

test.each([
  ['broken off, then refused', broken, refused],
  ['refused, then broken off', refused, broken],
])('a write that was %s may have been done', async (_, first, second) => {
  const { client, arrived, ask } = open((attempt) => (attempt === 1 ? first() : second()));
  expect(['http-timeout', 'http-interrupted']).toContain(await ask({ method: 'POST', repeatable: true }));
  expect(arrived.length).toBeGreaterThan(1);
  await client.close();
});

test.each(['GET', 'POST'])('a client of the user can pass the signal of a %s on to Node', async (method) => {
  const { client, ask } = open(async (_, { signal }) =>
    reply(AbortSignal.any(signal ? [signal] : []).aborted ? 500 : 200),
  );
  const answer = await ask({ method });
  await client.close();
  expect(answer).toBe(200);
});

test('a problem of the service itself is its answer, and says nothing of its replicas', async () => {
  const behind = { status: 503, headers: { 'content-type': 'application/problem+json' } };
  const body = Buffer.from('{"status":503,"code":"read-model-behind"}');
  const { client, arrived, ask } = open((_, { path }) =>
    Promise.resolve(path === '/behind' ? { ...behind, body } : reply(200)),
  );
  for (let at = 0; at < 40; at += 1) expect(await ask({ path: '/behind' })).toBe(503);
  expect(arrived).toHaveLength(40);
  expect(await ask()).toBe(200);
  await client.close();
});

test('what a replica refuses is not sent to one that stands by', async () => {
  const { client, arrived, ask } = open(refused, { endpoints: [{ origin: 'a' }, { origin: 'b', tier: 1 }] });
  expect(await ask()).toBe(503);
  expect(arrived).toEqual(['a']);
  await client.close();
});

test('requests that had no time left eject nobody', async () => {
  const { clock, client, ask } = open(() => Promise.reject(httpErrors.error('http-timeout')));
  for (let at = 0; at < 8; at += 1) await ask({ method: 'POST', deadline: clock.now() + 5 });
  expect(client.endpoints()['shop']?.map(({ health }) => health.status)).toEqual(['active', 'active']);
  await client.close();
});

test('by IP hash, requests of nobody go to all replicas', async () => {
  const { client, arrived, ask } = open(() => Promise.resolve(reply(200)), { strategy: 'ip-hash' });
  for (let at = 0; at < 20; at += 1) await ask();
  expect(new Set(arrived).size).toBe(2);
  await client.close();
});
