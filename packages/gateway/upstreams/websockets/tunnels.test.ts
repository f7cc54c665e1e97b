import { afterEach, expect, test } from '@jest/globals';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { PassThrough } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { WebSocket, WebSocketServer } from 'ws';
import { startGateway, tokenWith } from '../../../../test/harness/upstream-gateway.ts';
import { waitUntil } from '../../../../test/harness/wait-until.ts';
import { Tunnels } from './tunnels.ts';

const TOKEN = tokenWith({});
const closing: (() => unknown)[] = [];
afterEach(() => Promise.all(closing.splice(0).map((close) => close())));

async function open(settings = {}) {
  const server = new WebSocketServer({ port: 0, host: '127.0.0.1', path: '/claims', perMessageDeflate: true });
  const seen: (Pick<IncomingMessage, 'url' | 'headers'> & { socket: WebSocket; closed: Promise<unknown[]> })[] = [];
  server.on('connection', (socket, { url, headers }) => {
    seen.push({ url, headers, socket, closed: once(socket, 'close') });
    socket.on('message', (data) => socket.send(data));
  });
  await once(server, 'listening');
  const { port, stop } = await startGateway([(server.address() as AddressInfo).port], {}, settings);
  closing.push(stop, () => server.close());
  const connect = async (protocols = [`bearer.${TOKEN}`], rest = '', headers = {}) => {
    const client = new WebSocket(`ws://127.0.0.1:${port}/claims${rest}`, protocols, { headers });
    return once(client, 'open').then(() => client);
  };
  return { connect, seen, stop };
}

test('the token may come in three ways, and stays at the gateway', async () => {
  const { connect, seen } = await open();
  await expect(connect([])).rejects.toThrow('401');
  await expect(connect([`bearer.${tokenWith({ role: 'customer' })}`])).rejects.toThrow('403');
  await expect(connect(undefined, '/elsewhere')).rejects.toThrow('400');
  await connect([], '', { authorization: `Bearer ${TOKEN}` });
  await connect([], `?a=1&access_token=${TOKEN}`);
  expect((await connect([`bearer.${TOKEN}`, 'chat'])).protocol).toBe('chat');
  expect(seen.map(({ url, headers }) => `${url} ${headers['x-caller-id']}`)).toEqual([
    '/claims ada',
    '/claims?a=1 ada',
    '/claims ada',
  ]);
  expect(JSON.stringify(seen.map(({ headers }) => headers))).not.toContain(TOKEN);
});

test("a large message passes both ways, and so does the program's Close", async () => {
  const { connect, seen } = await open();
  const [client, photo] = [await connect(), randomBytes(3e6)];
  client.send(photo);
  expect(photo.equals((await once(client, 'message'))[0])).toBe(true);
  seen[0]!.socket.close(4000, 'done');
  expect(String(await once(client, 'close'))).toBe('4000,done');
});

test('both sides get a Close when the token expires, and when the gateway stops', async () => {
  const { connect, seen, stop } = await open();
  const staying = once(await connect(), 'close');
  const expiring = await connect([`bearer.${tokenWith({ exp: Date.now() / 1_000 + 0.3 })}`]);
  expect((await Promise.all([once(expiring, 'close'), seen[1]!.closed])).map(([code]) => code)).toEqual([1008, 1008]);
  await stop();
  expect((await Promise.all([staying, seen[0]!.closed])).map(([code]) => code)).toEqual([1001, 1001]);
});

test('both sides get a Close when the session ends, and a page of another site opens no socket with it', async () => {
  const sessions = new Set(['s1']);
  // The test fires the timers of half a minute itself.
  const due: (() => void)[] = [];
  let skippedMs = 0;
  const clock: Clock = {
    ...systemClock,
    elapsed: () => systemClock.elapsed() + skippedMs,
    after: (ms, task) => (ms === 30_000 ? (due.push(task), () => undefined) : systemClock.after(ms, task)),
  };
  const skip = () => ((skippedMs += 30_000), due.splice(0).forEach((task) => task()));
  const { connect, seen } = await open({ login: { sessions, clock } });
  await expect(connect([], '', { cookie: 'session=s1', origin: 'https://evil.example' })).rejects.toThrow('403');
  const client = await connect([], '', { cookie: 'session=s1' });
  skip();
  await waitUntil('the session is confirmed', () => due.length > 0);
  client.send('still there');
  expect(String((await once(client, 'message'))[0])).toBe('still there');
  sessions.clear();
  const closed = Promise.all([once(client, 'close'), seen[0]!.closed]);
  skip();
  expect((await closed).map(([code]) => code)).toEqual([1008, 1008]);
});

test.each(['client', 'program'])(
  'sockets have a limit of their own, and one that the %s cuts frees its place',
  async (who) => {
    const { connect, seen } = await open({ maxInFlight: 1, streams: { inAll: 100, ofCaller: 3 } });
    const [first] = [await connect(), await connect(), await connect()];
    await expect(connect()).rejects.toThrow('429');
    (who === 'client' ? first : seen[0]!.socket).terminate();
    await Promise.all([once(first, 'close'), seen[0]!.closed]);
    await waitUntil('a place is free', () => connect().then(Boolean, () => false));
  },
);

test('a quiet socket gets Pings, but none within a frame', async () => {
  const [clock, program] = [new VirtualClock(), new PassThrough()];
  const asked = { raw: { headers: {} }, caller: { role: 'anonymous' }, request: {} };
  const { rest } = await new Tunnels(clock, { inAll: 1, ofCaller: 1 }).open(asked as never, async () => ({
    status: 101,
    headers: {},
    body: Buffer.alloc(0),
    rest: program,
  }));
  const got: Buffer[] = [];
  rest!.on('data', (bytes: Buffer) => got.push(bytes));
  const after = async (hex: string, ms: number) => {
    program.write(Buffer.from(hex, 'hex'));
    await nextTurn();
    await clock.sleep(ms);
    await nextTurn();
    return Buffer.concat(got.splice(0)).toString('hex');
  };
  expect(await after('810261', 61_000)).toBe('810261');
  expect(await after('62', 60_000)).toMatch(/^62(8900){2,}$/);
  rest!.destroy();
});
