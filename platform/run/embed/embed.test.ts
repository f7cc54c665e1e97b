import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from '@jest/globals';
import { RequestFailed } from '@tradewind/chassis/http/request-failed.ts';
import { inSchema } from '@tradewind/chassis/postgres/schema.ts';
import express from 'express';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { rooms, status, stay } from '../../../test/systems/sample-inn.ts';
import { openDatabaseIssuer } from '../running-system/one-database/issuer.ts';
import { stayOf, useInn } from './conformance/embedded-inn.ts';
import type { AppCaller } from './types.ts';

const world = useInn();
const ada = () => world.inn.as({ customer: 'ada' });
const bob = () => world.inn.as({ customer: 'bob' });
const olga = () => world.inn.as({ operator: 'olga' });

describe('a handle', () => {
  test('starts a saga in the name of its caller, and reads its own write', async () => {
    const { id, after } = await ada().start(stay, stayOf('a.1'));
    expect(await ada().get(status, id, { after })).toMatchObject({ roomId: 'room of a.1', by: 'customer:ada' });
    expect((await olga().list(status, { where: { roomId: 'room of a.1' } })).items).toMatchObject([{ stayId: id }]);
    await waitUntil('it is confirmed', async () => (await ada().progress(stay, id))?.outcome === 'confirmed');
    await expect(ada().cancel(stay, id)).rejects.toMatchObject({ code: 'saga-confirmed' });
    expect([await bob().get(status, id), await bob().progress(stay, id)]).toEqual([undefined, undefined]);
    expect(await bob().list(status)).toEqual({ items: [] });
  });

  test("sends a command once for each key, and throws the aggregate's refusal", async () => {
    const first = await olga().send(rooms.Add, { roomId: '1' }, { key: 'k' });
    expect(first.events).toEqual([{ type: 'Added', data: { roomId: '1' } }]);
    expect(await olga().send(rooms.Add, { roomId: '1' }, { key: 'k' })).toEqual(first);
    const refused = await olga()
      .send(rooms.Add, { roomId: '1' })
      .catch((error: unknown) => error);
    expect(refused).toBeInstanceOf(RequestFailed);
    expect(refused).toMatchObject({ code: 'room-exists', status: 409, canRetry: false, message: 'This room exists.' });
  });

  test.each<[string, () => Promise<unknown>]>([
    ['forbidden', () => ada().send(rooms.Add, { roomId: '2' })],
    ['forbidden', () => bob().start(stay, stayOf('b'))],
    ['token-missing', () => world.inn.as(undefined).list(status)],
    ['request-invalid', () => ada().start(stay, { ...stayOf('b'), name: '' })],
    // @ts-expect-error -- The view has no index of this field.
    ['request-invalid', () => ada().list(status, { where: { by: 'x' } })],
    // @ts-expect-error -- The input lacks a field.
    ['route-missing', () => ada().start(stay, { stayId: 'b', guestId: 'ada', name: 'A' })],
    ['route-missing', () => olga().send(rooms.Hold, { roomId: '1', stayId: 'b', guestId: 'ada' })],
    ['caller-invalid', async () => world.inn.as({ customer: '' })],
    ['caller-invalid', async () => world.inn.as({ customer: 'ada', operator: 'ada' })],
  ])('refuses a call as %s (%#)', (code, call) => expect(call()).rejects.toMatchObject({ code }));
});

describe('a handler', () => {
  function caller({ headers: { cookie } }: IncomingMessage): AppCaller {
    if (cookie === 'broken') throw new Error('the session store is down');
    return cookie === undefined ? undefined : { customer: cookie };
  }

  async function serve(listener: RequestListener, work: (origin: string) => Promise<void>): Promise<void> {
    const server = createServer(listener).listen(0, '127.0.0.1');
    await once(server, 'listening');
    await work(`http://127.0.0.1:${(server.address() as AddressInfo).port}`).finally(() => {
      server.close();
      server.closeAllConnections();
    });
  }

  const post = (origin: string, key: string, body: string | Buffer, headers = {}) =>
    fetch(`${origin}/inn/rooms/7/stays`, {
      method: 'POST',
      headers: { cookie: 'ada', 'content-type': 'application/json', 'idempotency-key': key, ...headers },
      body,
    });
  const parsing = () => express().use(express.json(), express.urlencoded()).use('/inn', world.inn.handler({ caller }));

  test.each<[string, () => RequestListener]>([
    ['node', () => (request, response) => void world.inn.handler({ caller, prefix: '/inn' })(request, response)],
    ['express', () => express().use('/inn', world.inn.handler({ caller }))],
    ['express-json', parsing],
  ])("serves the API under a path, with the application's caller and the keys of the handle: %s", (name, create) =>
    serve(create(), async (origin) => {
      const input = { stayId: name, guestId: 'ada', name: 'Ada' };
      const written = (await (await post(origin, name, JSON.stringify(input))).json()) as { after: string };
      expect(await ada().start(stay, { ...input, roomId: '7' }, { key: name })).toEqual(written);
      const row = await fetch(`${origin}/inn/stays/${name}?after=${written.after}`, { headers: { cookie: 'ada' } });
      expect(await row.json()).toMatchObject({ by: 'customer:ada' });
      await waitUntil('the document', async () => (await fetch(`${origin}/inn/openapi.json`)).ok);
      expect(await (await fetch(`${origin}/inn/openapi.json`)).json()).toMatchObject({ servers: [{ url: '/inn' }] });
    }),
  );

  test("streams a list to the application's caller, and lets the server close", async () => {
    const server = createServer(parsing()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { body } = await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/inn/stays`, {
      headers: { cookie: 'cyd', accept: 'text/event-stream' },
    });
    let text = '';
    const reading = (async () => {
      for await (const chunk of body!) text += Buffer.from(chunk).toString();
    })().catch(() => undefined);
    await waitUntil('the empty list has come', () => text.includes('data: {"items":[]}'));
    await ada().start(stay, stayOf('of-ada'));
    await world.inn.as({ customer: 'cyd' }).start(stay, { ...stayOf('of-cyd'), guestId: 'cyd' });
    await waitUntil('the stay has come', () => text.includes('of-cyd'));
    expect(text).not.toContain('of-ada');
    await Promise.all([once(server.close(), 'close'), reading]);
  });

  test('takes a body that the application has inflated, and no form', () =>
    serve(parsing(), async (origin) => {
      expect((await post(origin, 'z', gzipSync('{"name":"A"}'), { 'content-encoding': 'gzip' })).status).toBe(202);
      const form = { 'content-type': 'application/x-www-form-urlencoded' };
      expect((await post(origin, 'f', 'name=A', form)).status).toBe(415);
    }));

  test("believes no header but a token of the command line, and answers 500 if the application's login fails", () =>
    serve(parsing(), async (origin) => {
      const statusWith = async (headers: Record<string, string>) =>
        (await fetch(`${origin}/inn/stays`, { headers })).status;
      const own = Buffer.from(JSON.stringify({ role: 'operator', name: 'eve' })).toString('base64url');
      expect(await statusWith({ 'x-caller': 'operator:eve' })).toBe(401);
      expect(await statusWith({ authorization: `Bearer ${own}` })).toBe(401);
      expect(await statusWith({ cookie: 'ada', authorization: 'Bearer of-the-application' })).toBe(200);
      expect(await statusWith({ cookie: 'broken' })).toBe(500);
      const token = await (await openDatabaseIssuer(inSchema(world.url, 'tradewind'))).issue({ operator: 'cli' });
      expect(await statusWith({ authorization: `Bearer ${token}` })).toBe(200);
      const deferred = await post(origin, 'p', '{"name":"A"}', { prefer: 'tradewind-prepare=undefined' });
      expect(deferred.status).toBe(202);
    }));
});

test('a stop finishes the calls in flight, and refuses later ones', async () => {
  expect(await world.inn.unreadyReasons()).toEqual([]);
  expect(await world.inn.metrics()).toContain('http_');
  const [written] = await Promise.all([ada().start(stay, stayOf('last')), world.inn.stop()]);
  expect(written.id).toBe('last');
  await expect(ada().list(status)).rejects.toMatchObject({ code: 'service-unavailable', canRetry: true });
  expect(await world.inn.unreadyReasons()).toEqual(['stopping']);
});
