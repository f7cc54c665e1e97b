import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { storeErrors } from '@tradewind/event-store/port.ts';
import { createClient } from 'tradewind/client';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { keyed, RoutesBed } from './conformance/bed.ts';
import declaration, { type innService } from './conformance/inn.ts';

let bed: RoutesBed;
let faults: { losesCommitAnswer?: boolean; viewsStandStill?: boolean };
beforeEach(async () => {
  faults = {};
  bed = await new RoutesBed().open(declaration, ({ store, log }) => ({
    store: store && {
      ...store,
      async append(writes, effects) {
        const versions = await store.append(writes, effects);
        if (faults.losesCommitAnswer && writes.length > 0) throw storeErrors.error('store-unavailable');
        return versions;
      },
    },
    log: log && {
      ...log,
      subscribe: (options, handle) =>
        log.subscribe(options, async (batch) => {
          while (faults.viewsStandStill) await bed.clock.sleep(100);
          return handle(batch);
        }),
    },
  }));
});
afterEach(async () => {
  faults = {};
  await expectLedgerToHold(bed, ...bed.services).finally(() => bed.stop());
});

const open = (number: number, headers?: Record<string, string>) =>
  bed.send('POST /rooms', { body: { room: { number, beds: 2 } }, headers });
const questions = () => bed.forwarded.filter(({ service }) => service === 'prices').length;

describe('a route of its own shape', () => {
  test('asks another service, writes, and answers with its status, its headers and only the fields of its schema', async () => {
    const created = await open(101);
    const body = { room: { number: 101, beds: 2, cents: 10_000 } };
    expect(created).toEqual({ status: 201, body, headers: expect.objectContaining({ location: '/rooms/101' }) });
    const read = await bed.send('GET /rooms/101', { as: '' });
    expect([read.body, read.headers['etag']]).toEqual([body, created.headers['etag']]);
    expect(await bed.send('DELETE /rooms/101')).toMatchObject({ status: 204, body: '' });
    expect((await bed.send('GET /rooms/101')).status).toBe(404);
  });

  test('checks roles before its functions run, and names the caller in its events', async () => {
    const body = { room: { number: 1, beds: 1 } };
    expect((await bed.send('POST /rooms', { as: '', body })).status).toBe(401);
    expect((await bed.send('POST /rooms', { as: 'customer:ada', body })).status).toBe(403);
    expect(questions()).toBe(0);
    expect((await bed.send('POST /rooms', { as: 'customer:max;roles=manager', body })).status).toBe(201);
    expect(bed.stored('inn')).toMatchObject([{ authid: 'max' }]);
  });

  test('finds an aggregate by the unique value that it has now', async () => {
    await open(101);
    const headers = { 'content-type': 'application/merge-patch+json' };
    await bed.send('PATCH /rooms/101', { body: { room: { number: 102 } }, headers });
    expect([(await bed.send('GET /rooms/101')).status, (await bed.send('GET /rooms/102')).status]).toEqual([404, 200]);
  });

  test('starts and cancels a saga for its owner alone', async () => {
    const [ada, bob] = [{ as: 'customer:ada' }, { as: 'customer:bob' }];
    const body = { guest: 'ada', nights: 9 };
    expect((await bed.send('POST /stays', { ...bob, body })).status).toBe(403);
    const { location } = (await bed.send('POST /stays', { ...ada, body })).headers;
    expect([
      (await bed.send(`GET ${location}`, bob)).status,
      (await bed.send(`DELETE ${location}`, bob)).status,
    ]).toEqual([404, 404]);
    expect((await bed.send(`DELETE ${location}`, ada)).status).toBe(204);
    expect((await bed.send(`GET ${location}`, ada)).body).toEqual({ id: expect.any(String), outcome: 'cancelled' });
  });
});

describe('an idempotency key', () => {
  test('is checked before any lookup, so a repeat gets its first answer', async () => {
    const first = await open(101, keyed('a'));
    expect((await bed.send('DELETE /rooms/101', { headers: keyed('b') })).status).toBe(204);
    expect(await bed.send('DELETE /rooms/101', { headers: keyed('b') })).toMatchObject({ status: 204, body: '' });
    expect((await bed.send('DELETE /rooms/101')).status).toBe(404);
    expect(await open(101, keyed('a'))).toMatchObject({
      status: 201,
      body: first.body,
      headers: { etag: first.headers['etag'], 'idempotent-replay': 'true' },
    });
    expect([questions(), bed.happened('inn')]).toEqual([1, ['opened', 'closed']]);
    expect((await open(102, keyed('a'))).status).toBe(422);
  });

  test('gives one effect if the answer to the commit is lost', async () => {
    await open(101);
    faults.losesCommitAnswer = true;
    for (let tries = 0; tries < 3; tries += 1)
      expect((await bed.send('POST /rooms/101/airings', { headers: keyed('k') })).body).toEqual({ airings: 1 });
  });

  test('is kept by a request that has written nothing', async () => {
    const air = () => bed.send('POST /rooms/101/airings', { headers: keyed('k') });
    await air();
    await open(101);
    expect([(await air()).body, bed.happened('inn')]).toEqual([{ airings: 0 }, ['opened']]);
  });

  test('gets its first answer after a restore has lost that', async () => {
    const stay = () => bed.send('POST /stays', { body: { guest: 'ada', nights: 1 }, headers: keyed('s') });
    const first = [await open(101, keyed('k')), await stay()];
    await bed.send('PATCH /rooms/101', { body: { room: { beds: 3 } } });
    bed.loseResponses('inn');
    expect([await open(101, keyed('k')), await stay()]).toMatchObject(
      first.map(({ status, body }) => ({ status, body })),
    );
  });

  test('alone lets the gateway repeat a write', async () => {
    await open(101);
    await open(102, keyed('k'));
    const writes = bed.forwarded.filter(({ path }) => path === '/rooms');
    expect(writes.map(({ repeatable }) => repeatable)).toEqual([undefined, true]);
  });
});

describe('fifty writes to one resource at once, over two replicas', () => {
  const airAll = async (headers?: Record<string, string>) => {
    const all = await Promise.all(Array.from({ length: 50 }, () => bed.send('POST /rooms/101/airings', { headers })));
    return Object.groupBy(all, ({ status }) => status);
  };

  test('all succeed', async () => {
    await open(101);
    expect(new Set((await airAll())[200]?.map(({ body }) => body.airings)).size).toBe(50);
  });

  test('with the same If-Match have one winner', async () => {
    const byStatus = await airAll({ 'if-match': (await open(101)).headers['etag']! });
    expect([byStatus[200]?.length, byStatus[412]?.length]).toEqual([1, 49]);
  });
});

test.each(['*', '"1"'])('If-Match: %s creates nothing', async (tag) => {
  expect([(await open(101, { 'if-match': tag })).status, bed.happened('inn')]).toEqual([412, []]);
});

describe('a read after a write', () => {
  const put = (number: number, headers?: Record<string, string>) =>
    bed.send(`PUT /wings/w${number}`, { body: { number, beds: 1 }, headers });

  test('shows that write, also to a repeat', async () => {
    expect((await put(1, keyed('k'))).body).toEqual([1]);
    expect(await put(1, keyed('k'))).toMatchObject({
      status: 200,
      body: [1],
      headers: { 'idempotent-replay': 'true' },
    });
  });

  test('gives way to the answer of the write if its view lags', async () => {
    await put(1);
    faults.viewsStandStill = true;
    expect(await put(2, keyed('k'))).toMatchObject({ status: 202, body: '' });
    expect(await put(2, keyed('k'))).toMatchObject({ status: 202, body: '' });
    expect([bed.happened('inn'), bed.warnings]).toEqual([['opened', 'opened'], []]);
  });
});

describe("the system's shape of errors", () => {
  test('is that of refusals, of invalid requests, and of what the gateway refuses', async () => {
    await open(101);
    const bodies = [
      await open(101),
      await open(0),
      await bed.send('GET /rooms/7'),
      await bed.send('DELETE /rooms/7', { as: '' }),
      await bed.send('GET /cellar'),
    ];
    expect(bodies.map(({ body }) => body.error)).toEqual([
      { status: 422, message: 'Another room has this number.', fields: { number: ['Another room has this number.'] } },
      { status: 400, message: expect.any(String), fields: { 'room.number': [expect.stringContaining('>=1')] } },
      { status: 404, message: 'There is no such room.', fields: {} },
      { status: 401, message: expect.any(String), fields: {} },
      { status: 404, message: 'No such resource.', fields: {} },
    ]);
  });

  test("is not that of the runtime's routes, nor of a client that asks for problems", async () => {
    const asked = await bed.send('GET /rooms/7', { headers: { accept: 'application/problem+json' } });
    expect([asked.body.code, (await bed.send('GET /aggregates/inn.room/x')).body.code]).toEqual([
      'room-unknown',
      'aggregate-unknown',
    ]);
  });
});

test('OpenAPI has the statuses, the optional key, If-Match and the shape of errors', async () => {
  const { paths } = (await bed.send('GET /openapi.json')).body;
  const { operationId, parameters, responses } = paths['/rooms/{number}'].patch;
  expect(operationId).toBe('patchRoomsByNumber');
  expect(parameters).toMatchObject([
    { name: 'number', schema: { type: 'integer' } },
    { name: 'Idempotency-Key', required: false },
    { name: 'If-Match' },
  ]);
  expect(responses[404].content['application/json'].schema).toMatchObject({ required: ['error'] });
  expect(responses[422].description).toContain('value-taken');
  expect(paths['/rooms'].post.responses[400].description).toContain('request-invalid');
});

test('the typed client sends any method, reads its own writes, and throws problems', async () => {
  const api = createClient<typeof innService>({
    url: '/',
    token: 'operator:olga',
    async fetch(path, { method = 'GET', headers, body }) {
      const sent = {
        method,
        path,
        headers: Object.fromEntries(new Headers(headers)),
        body: Buffer.from(String(body ?? '')),
      };
      const answer = await bed.door(sent);
      return new Response(answer.body.toString() || null, answer);
    },
  });
  const created = await api.request('POST', '/rooms', { body: { room: { number: 101, beds: 2 } } });
  expect([created.status satisfies 201, created.body.room.cents satisfies number]).toEqual([201, 10_000]);
  expect((await api.request('GET', '/rooms', { query: { beds: 2 } })).body).toEqual([{ number: 101, beds: 2 }]);
  expect(bed.forwarded.at(-1)?.path).toContain('after=');
  const headers = { 'if-match': created.headers.get('etag')! };
  const params = { number: 101 };
  expect((await api.request('DELETE', '/rooms/{number}', { params, headers })).status).toBe(204);
  await expect(api.request('GET', '/rooms/{number}', { params })).rejects.toMatchObject({
    code: 'room-unknown',
    status: 404,
  });
});
