import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { createServer, type Http2Server } from 'node:http2';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { selfSigned } from '../../test/fixtures/self-signed.ts';
import { hung, startPod, stopPods, well } from '../../test/fixtures/small-pod.ts';
import { ask, NO_ANSWER } from './ask.ts';
import type { HttpTarget } from './target.ts';

const LONG_MS = 20_000;
const host = '127.0.0.1';
const answered = { state: 'answered' };
const failed = (reason: string) => ({ state: 'failed', reason, connection: 'accepted' });
let grpcServer: Http2Server | undefined;
afterEach(() => {
  stopPods();
  grpcServer?.close();
});

async function serve(answer: RequestListener) {
  const pod = await startPod('any', answer);
  const { port } = pod.spec.containers[0]!.livenessProbe.httpGet;
  return { pod, target: { protocol: 'http', host, port, path: '/', headers: {} } satisfies HttpTarget };
}
const status =
  (code: number, headers = {}): RequestListener =>
  (_, response) =>
    void response.writeHead(code, headers).end();
const movedTo =
  (there: RequestListener): RequestListener =>
  (request, response) =>
    (request.url === '/there?a=1' ? there : status(302, { location: 'there?a=1' }))(request, response);

test.each<[string, RequestListener, object]>([
  ['200 is an answer', well, answered],
  ['400 is none', status(400), failed('it answered 400')],
  ['a redirect is followed to an answer', movedTo(well), answered],
  ['a redirect is followed to an error', movedTo(status(503)), failed('it answered 503')],
  [
    'a redirect to another host is an answer, and is not followed',
    status(302, { location: '//localhost:1/' }),
    answered,
  ],
  ['a redirect without a location is an answer', status(302), answered],
  ['endless redirects are none', status(307, { location: '/' }), failed('it redirected 10 times')],
  ['a long body need not end', (_, response) => void response.write('x'.repeat(20_000)), answered],
])('HTTP: %s', async (_, answer, outcome) => {
  expect(await ask((await serve(answer)).target, LONG_MS, clock)).toEqual(outcome);
});

test.each<[string, RequestListener]>([
  ['no response', hung],
  ['a body that never ends', (_, response) => void response.write('x')],
])('HTTP: %s is given up', async (_, answer) => {
  expect(await ask((await serve(answer)).target, 200, clock)).toMatchObject({ state: 'failed', reason: NO_ANSWER });
});

test('HTTP: each value of a header is sent, also after a redirect', async () => {
  let seen: object | undefined;
  const { target } = await serve(
    movedTo((request, response) => {
      seen = request.headersDistinct;
      response.end();
    }),
  );
  const headers = { host: ['web'], 'x-key': ['a', 'b'] };
  await ask({ ...target, headers }, LONG_MS, clock);
  expect(seen).toEqual({ ...headers, connection: ['close'] });
});

test('HTTPS: any certificate will do', async () => {
  const server = createSecureServer(await selfSigned(), movedTo(well)).listen(0, host);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const outcome = await ask({ protocol: 'https', host, port, path: '/', headers: {} }, LONG_MS, clock);
  server.close();
  expect(outcome).toEqual(answered);
});

test('HTTPS fails at a port without TLS', async () => {
  const { target } = await serve(well);
  expect(await ask({ ...target, protocol: 'https' }, LONG_MS, clock)).toMatchObject({ state: 'failed' });
});

test('TCP: a connection is an answer, and a closed port refuses', async () => {
  const { pod, target } = await serve(hung);
  expect(await ask({ ...target, protocol: 'tcp' }, LONG_MS, clock)).toEqual(answered);
  pod.close();
  expect(await ask({ ...target, protocol: 'tcp' }, LONG_MS, clock)).toMatchObject({ connection: 'refused' });
});

test.each([
  ['shop', LONG_MS, answered],
  ['ends', LONG_MS, failed('it answered that it is not serving')],
  ['none', LONG_MS, failed('it answered with the gRPC status 5')],
  ['hung', 200, { state: 'failed', reason: NO_ANSWER }],
])('gRPC: the service "%s"', async (service, withinMs, outcome) => {
  const request = (name: string) => `\0\0\0\0\x06\x0a\x04${name}`;
  const statuses = { [request('shop')]: 1, [request('ends')]: 2 };
  grpcServer = createServer(async (call, response) => {
    const body = Buffer.concat(await call.toArray()).toString();
    if (body === request('hung') || call.url !== '/grpc.health.v1.Health/Check') return;
    if (!statuses[body]) return void response.writeHead(200, { 'grpc-status': '5' }).end();
    response.addTrailers({ 'grpc-status': '0' });
    response.end(Buffer.of(0, 0, 0, 0, 2, 8, statuses[body]));
  }).listen(0, host);
  await once(grpcServer, 'listening');
  const { port } = grpcServer.address() as AddressInfo;
  expect(await ask({ protocol: 'grpc', host, port, service }, withinMs, clock)).toMatchObject(outcome);
});
