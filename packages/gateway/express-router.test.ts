import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { listen, type ListeningServer } from '@tradewind/chassis/http/express/listen.ts';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { defineRoute } from '@tradewind/chassis/http/route.ts';
import { createUndiciHttpClient } from '@tradewind/chassis/http/undici/client.ts';
import { openLocalIssuer, type LocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { createJoseTokenVerifier } from '@tradewind/chassis/jose/token-verifier.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { part } from '@tradewind/core/parts/custom.ts';
import type { Part } from '@tradewind/core/parts/part.ts';
import { settings } from '@tradewind/core/parts/settings.ts';
import { callerOf, router } from '@tradewind/core/routes/express/router.ts';
import { createService } from '@tradewind/core/services/runtime/create-service.ts';
import { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import { service } from '@tradewind/core/services/service.ts';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import { assembleSystem, system } from '@tradewind/core/systems/system.ts';
import { contract } from '@tradewind/messages/contract.ts';
import express from 'express';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { gateway } from './service.ts';

jest.setTimeout(120_000);

const identity = { issuer: 'tradewind-test', audience: 'tradewind', clock };
const world = (): ServiceRuntime => ({ clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() });
const everyByte = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));

const title = settings({ TITLE: z.string().default('Takings') });
const reports = router(
  '/reports',
  (context) =>
    express
      .Router()
      .get('/', (_, response) => void response.send(context.use(title).TITLE))
      .get('/years/:year', (request, response) => {
        response.json({ ...request.params, ...request.query, caller: callerOf(request) });
      })
      .post('/form', express.urlencoded(), (request, response) => void response.status(201).json(request.body))
      .post('/json', express.json(), (request, response) => void response.json(request.body))
      .put('/bytes', express.raw(), (request, response) => {
        response.write(request.body);
        response.end(request.body);
      })
      .get('/closed', () => Promise.reject(new Problem('report-closed', 'Come back tomorrow.')))
      .get('/bug', () => Promise.reject(Object.assign(new Error('password=secret'), { status: 404 })))
      .get('/cut', (request) => void request.socket.destroy())
      .get('/huge', (_, response) => void response.end(Buffer.alloc(17 * 1024 * 1024)))
      .get('/not-yours', (_, response) => void response.sendStatus(401)),
  {
    roles: ['customer', 'operator'],
    uses: [title],
    problems: { 'report-closed': { status: 409, title: 'The report is closed', help: 'Wait.' } },
    shared: true,
  },
);
const echoCaller = () => express.Router().use((request, response) => void response.json(callerOf(request)));
const declare = (...parts: Part[]) => service(contract('office'), parts);
const office = declare(
  reports,
  router('/reports/admin', echoCaller),
  router('/open', echoCaller, { roles: [], shared: true }),
);

function manifestFor(declared = office) {
  return manifestOf(assembleSystem(system('firm', { services: [declared] }), [declared]));
}

function handlerOf(declared = office, runtime = world()): Handler {
  return createServiceHandler(createService(declared, new SystemMemory().portsOf(declared, runtime), runtime), runtime);
}

let folder: string;
let issuer: LocalIssuer;
let server: ListeningServer;
const bearers: Record<string, Record<string, string>> = { nobody: {} };
const overSockets = createUndiciHttpClient({ resolve: () => server.url, clock, connectTimeoutMs: 120_000 });
const inProcess = handlerOf();

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'router-'));
  issuer = await openLocalIssuer({ ...identity, folder });
  bearers['ada'] = { authorization: `Bearer ${await issuer.issue({ customer: 'ada' })}` };
  bearers['root'] = { authorization: `Bearer ${await issuer.issue({ operator: 'root' })}` };
  server = await listen(handlerOf(), { port: 0, clock, graceMs: 50 });
});
afterAll(async () => {
  await overSockets.close();
  await server.stop();
  await rm(folder, { recursive: true });
});

describe.each<[string, HttpClient]>([
  ['in the process of the gateway', createInProcessHttpClient(() => inProcess, clock)],
  ['behind a socket', overSockets],
])('an Express router %s', (_, http) => {
  let handler: Handler;
  beforeAll(() => {
    const tokens = createJoseTokenVerifier({ ...identity, keys: { jwks: issuer.jwks } });
    ({ handler } = gateway(manifestFor(), { http, tokens }, world(), { timeoutMs: 120_000 }));
  });

  async function ask(who: string, line: string, headers: Record<string, string> = {}, sent: Buffer | string = '') {
    const [method = '', path = ''] = line.split(' ');
    const answer = await handler({ method, path, headers: { ...bearers[who], ...headers }, body: Buffer.from(sent) });
    const text = answer.body.toString();
    return { ...answer, text, json: (text.startsWith('{') ? JSON.parse(text) : undefined) as unknown };
  }

  test('gets its parameters, its query, its settings and the caller of the token', async () => {
    expect(await ask('ada', 'GET /reports')).toMatchObject({ status: 200, text: 'Takings' });
    expect((await ask('ada', 'GET /reports/years/2026?sort=up', { 'x-caller': 'operator:root' })).json).toEqual({
      year: '2026',
      sort: 'up',
      caller: { role: 'customer', customerId: 'ada' },
    });
  });

  test('tells callers apart whose requests run at the same time', async () => {
    const answers = await Promise.all(['ada', 'root', 'nobody'].map((who) => ask(who, 'DELETE /open/a/b')));
    expect(answers.map(({ json }) => json)).toMatchObject(
      ['customer', 'operator', 'anonymous'].map((role) => ({ role })),
    );
  });

  test.each([
    ['nobody', 'GET /reports/years/2026', 401],
    ['ada', 'GET /reports/admin', 403],
    ['ada', 'POST /reports/admin/wipe', 403],
    ['ada', 'GET /reports/years/../admin', 404],
    ['root', 'POST /reports/admin/wipe', 200],
  ])('is guarded by its roles: %s, %s', async (who, line, status) => {
    expect((await ask(who, line)).status).toBe(status);
  });

  test('reads bodies with its own parsers, and answers with any bytes', async () => {
    const form = { 'content-type': 'application/x-www-form-urlencoded' };
    expect(await ask('ada', 'POST /reports/form', form, 'a=1')).toMatchObject({ status: 201, json: { a: '1' } });
    const { body } = await ask('ada', 'PUT /reports/bytes', { 'content-type': 'application/octet-stream' }, everyByte);
    expect(Buffer.concat([everyByte, everyByte]).equals(Buffer.from(body))).toBe(true);
    expect((await ask('ada', 'POST /reports/json', { 'content-type': 'application/json' }, '{')).status).toBe(400);
  });

  test('answers HEAD and conditional requests as Express does', async () => {
    const { headers, text } = await ask('ada', 'HEAD /reports');
    expect([headers['content-length'], text]).toEqual(['7', '']);
    expect((await ask('ada', 'GET /reports', { 'if-none-match': headers['etag']! })).status).toBe(304);
  });

  test.each([
    ['unknown', 404, 'route-unknown'],
    ['closed', 409, 'report-closed'],
    ['bug', 500, 'internal'],
    ['cut', 500, 'internal'],
    ['huge', 500, 'internal'],
  ])('answers /reports/%s with a problem', async (name, status, code) => {
    const answer = await ask('ada', `GET /reports/${name}`);
    expect(answer).toMatchObject({ status, json: { code } });
    expect(answer.text).not.toContain('secret');
  });

  test('refuses a verified caller with 403, which the gateway does not take for an outage', async () => {
    expect((await ask('ada', 'GET /reports/not-yours')).status).toBe(403);
  });

  test("stands in the API's document", async () => {
    // The gateway waits only 2 s for a service's document, which a busy machine takes longer to make.
    await waitUntil('the document', async () => (await ask('nobody', 'GET /openapi.json')).status === 200);
    expect((await ask('nobody', 'GET /openapi.json')).json).toMatchObject({
      paths: { '/reports/{path+}': { post: { parameters: [{ name: 'path+' }], security: [{ bearer: [] }] } } },
    });
  });
});

test('a router that never answers is cut off at the deadline, and sees its response close', async () => {
  const time = new VirtualClock();
  const reached = Promise.withResolvers<void>();
  let closed = false;
  const silent = router('/silent', () => (_, response) => {
    response.on('close', () => (closed = true));
    reached.resolve();
  });
  const request = { method: 'GET', path: '/silent', headers: { 'x-caller': 'operator:root' }, body: Buffer.alloc(0) };
  const answer = handlerOf(declare(silent), { ...world(), clock: time })(request);
  await reached.promise;
  await time.until(() => closed);
  expect((await answer).status).toBe(504);
});

const internalRoute = defineRoute({
  method: 'POST',
  path: '/reports/{reportId}/wipe',
  operationId: 'wipe',
  summary: '',
  tag: 'test',
  audience: 'internal',
  roles: [],
  problems: [],
  responses: {},
  handle: () => Promise.resolve({ status: 204 }),
});

test.each<[RegExp, () => Part[]]>([
  [/has a parameter/, () => [router('/reports/{year}', echoCaller)]],
  [/must not end with a slash/, () => [router('/', echoCaller)]],
  [/the platform needs/, () => [router('/health', echoCaller)]],
  [/router \/reports twice/, () => [reports, router('/reports', echoCaller)]],
  [/must return an express\.Router/, () => [router('/reports', () => undefined as never)]],
  [
    /internal route \/reports\/\{reportId\}\/wipe public/,
    () => [reports, part({ create: () => ({ routes: [internalRoute] }) })],
  ],
])('a router that cannot work is refused: %s', (line, parts) => {
  expect(() => manifestFor(declare(...parts()))).toThrow(line);
});
