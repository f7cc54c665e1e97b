import { afterEach, expect, test } from '@jest/globals';
import { httpErrors, type HttpClient, type HttpRequest } from '@tradewind/chassis/http/client.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import type { PublicRoute } from '@tradewind/core/http/public-route.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { sampleManifest } from '../conformance/sample-manifest.ts';
import { gateway } from '../service.ts';
import { announcedRoutes } from './announced-routes.ts';
import { parseListenerRoutes } from './listener-routes.ts';
import { RouteDirectory } from './route-directory.ts';

const parcels: PublicRoute = { method: 'GET', path: '/parcels/{id}', service: 'shipping' };
const callers: Record<string, Caller> = {
  operator: { role: 'operator', name: 'o' },
  customer: { role: 'customer', customerId: 'c' },
};
let directory: RouteDirectory;
afterEach(() => directory.close());

/** Starts a gateway on fake pods and a fake routes file. Each request is answered with the name of its receiver. */
async function startGateway() {
  const clock = new VirtualClock();
  const runtime = { clock, random: seededRandom(1), logger: pino({ level: 'silent' }), metrics: new Registry() };
  const world = { pods: new Map<string, PublicRoute[] | 'silent'>(), file: '[]' };
  const answer = (body: string) => Promise.resolve({ status: 200, headers: {}, body: Buffer.from(body) });
  const echo = (prefix: string): HttpClient => ({ send: ({ service }: HttpRequest) => answer(`${prefix} ${service}`) });
  const pods: HttpClient = {
    send({ service }) {
      const routes = world.pods.get(service);
      return routes === 'silent'
        ? Promise.reject(httpErrors.error('http-timeout'))
        : answer(JSON.stringify({ routes }));
    },
  };
  const sources = [
    () => Promise.resolve(world.file).then(parseListenerRoutes),
    announcedRoutes({ findOrigins: () => Promise.resolve([...world.pods.keys()]), http: pods, clock }),
  ];
  directory = new RouteDirectory(sampleManifest.routes, sources, runtime);
  await directory.start();
  const found = {
    get routes() {
      return directory.routes;
    },
    http: echo('listener'),
  };
  const tokens = { verify: (token: string) => Promise.resolve(callers[token] as never) };
  const { handler } = gateway(sampleManifest, { http: echo('service'), tokens, directory: found }, runtime);
  const get = async (path: string, role?: string) => {
    const headers: Record<string, string> = role === undefined ? {} : { authorization: `Bearer ${role}` };
    const { status, body } = await handler({ method: 'GET', path, headers, body: Buffer.alloc(0) });
    return status === 200 ? String(body) : status;
  };
  return { world, get, pass: (seconds: number) => clock.sleep(seconds * 1_000) };
}

test('the routes of another release come with its pods, and stay for ten minutes after the last one', async () => {
  const { world, get, pass } = await startGateway();
  expect(await get('/parcels/1', 'operator')).toBe(404);
  world.pods.set('http://hung', 'silent').set('http://pod', [parcels]);
  await pass(3);
  expect([await get('/parcels/1', 'operator'), await get('/parcels/1')]).toEqual(['service shipping', 401]);
  world.pods.clear();
  await pass(590);
  expect(await get('/parcels/1', 'operator')).toBe('service shipping');
  await pass(20);
  expect(await get('/parcels/1', 'operator')).toBe(404);
});

test('while a release is upgraded, the routes of its old and its new pods are served', async () => {
  const { world, get, pass } = await startGateway();
  world.pods.set('http://old', [parcels]).set('http://new', [{ ...parcels, path: '/shipments/{id}' }]);
  await pass(3);
  expect([await get('/parcels/1', 'operator'), await get('/shipments/1', 'operator')]).toEqual(
    Array(2).fill('service shipping'),
  );
  world.pods.delete('http://old');
  await pass(3);
  expect(await get('/parcels/1', 'operator')).toBe(404);
});

test('another release gets no request of a service of the manifest, and cannot add to its routes', async () => {
  const { world, get, pass } = await startGateway();
  const inOurName = { ...parcels, service: 'orders' };
  world.pods.set('http://pod', [
    { ...parcels, path: '/orders/latest' },
    inOurName,
    { ...parcels, path: '/orders/{id}/parcel' },
  ]);
  await pass(3);
  const answers = ['/orders/latest', '/parcels/1', '/orders/1/parcel'].map((path) => get(path, 'operator'));
  expect(await Promise.all(answers)).toEqual(['service order-history', 404, 'service shipping']);
});

test('a listener is reached only in its roles, and keeps its route when the file breaks', async () => {
  const { world, get, pass } = await startGateway();
  world.file = JSON.stringify([
    { name: 'insights', path: '/insights', origin: 'http://insights:8000', roles: ['operator'] },
    { name: 'news', path: '/news', origin: 'http://news:8000', roles: [] },
  ]);
  await pass(3);
  world.file = '[{';
  await pass(3);
  const answers = [undefined, 'customer', 'operator'].map((role) => get('/insights/sales/today?limit=1', role));
  expect(await Promise.all(answers)).toEqual([401, 403, 'listener http://insights:8000']);
  expect(await get('/news')).toBe('listener http://news:8000');
});
