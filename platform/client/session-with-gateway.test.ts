import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { listen } from '@tradewind/chassis/http/express/listen.ts';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import { createJoseTokenVerifier } from '@tradewind/chassis/jose/token-verifier.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { createService } from '@tradewind/core/services/runtime/create-service.ts';
import { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import { assembleSystem } from '@tradewind/core/systems/system.ts';
import { gateway } from '@tradewind/gateway/service.ts';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { aggregate, contract, get, id, post, service, system, view, z } from 'tradewind';
import { createClient, type ClientOptions } from 'tradewind/client';
import { waitUntil } from '../../test/harness/wait-until.ts';

const book = z.object({ bookId: id, reader: id });
const shelf = contract('shelf', { commands: { Add: book }, events: { Added: book } });
const one = aggregate(shelf, 'book', {
  id: 'bookId',
  initial: { reader: '' },
  decide: { Add: shelf.Added },
  evolve: {},
});
const books = view('books', {
  from: [shelf],
  row: book,
  key: 'bookId',
  by: ['reader'],
  on: { Added: (_, data) => data },
});
const own = { owner: 'reader' };
const declared = service(
  shelf,
  [
    one,
    post('/books', shelf.Add, { ...own, takes: 'all', shows: 'all' }),
    get('/books', books, { ...own, shows: 'all' }),
  ],
  { tenants: true },
);
const library = assembleSystem(system('library', { platformRole: 'platform', services: [declared], tenants: true }), [
  declared,
]);

const { privateKey, publicKey } = await generateKeyPair('EdDSA');
const identity = { issuer: 'https://login.example/', audience: 'library' };
const jwks = { keys: [{ ...(await exportJWK(publicKey)), kid: 'k', alg: 'EdDSA' }] };

function tokenOf(sub: string, tenant: string, seconds = 3_600): Promise<string> {
  const exp = Math.floor(Date.now() / 1_000) + seconds;
  const claims = { iss: identity.issuer, aud: identity.audience, sub, tenant, role: 'customer', exp, jti: random.id() };
  return new SignJWT(claims)
    .setIssuedAt(exp - 3_600)
    .setProtectedHeader({ alg: 'EdDSA', kid: 'k' })
    .sign(privateKey);
}

let url: string;
let stop: () => Promise<void>;
let endStreams: () => void;
let token: () => Promise<string | undefined>;
let retried: string[];
const signIn = (...who: Parameters<typeof tokenOf>) => void (token = () => tokenOf(...who));
const offline = () => Promise.reject(new Error('the login server cannot be reached'));

beforeEach(async () => {
  const newRuntime = () => ({ clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() });
  const ports = new SystemMemory().portsOf(declared, newRuntime());
  const running = createService(declared, ports, newRuntime());
  await running.start();
  const handler = createServiceHandler(running, newRuntime());
  const tokens = createJoseTokenVerifier({ keys: { jwks }, ...identity, declared: library, clock });
  const open = () =>
    gateway(manifestOf(library), { http: createInProcessHttpClient(() => handler, clock), tokens }, newRuntime());
  let door = open();
  const server = await listen((request) => door.handler(request), { port: 0, clock });
  endStreams = () => {
    door.interruptWaits!();
    door = open();
  };
  stop = async () => {
    endStreams();
    await server.stop();
    await running.stop();
    await Promise.all([ports.log!.close(), ports.tasks!.close()]);
  };
  [url, retried] = [server.url, []];
  signIn('ada', 'north');
});
afterEach(() => stop());

const connect = (options: Partial<ClientOptions> = {}) =>
  createClient<typeof declared>({ url, token: () => token(), onRetry: ({ code }) => retried.push(code), ...options });
const addFor = (reader: string, tenant: string, bookId: string) =>
  connect({ token: () => tokenOf(reader, tenant) }).post('/books', { bookId });
const idsIn = (page: { items: { bookId: string }[] } | void) => page?.items.map(({ bookId }) => bookId);

test('a read waits for the writes of its tenant only, also under a renewed token', async () => {
  const targets: string[] = [];
  const api = connect({ retryForMs: 0, fetch: (target, init) => (targets.push(target), fetch(target, init)) });
  signIn('ada', 'far-north');
  const { after } = await api.post('/books', { bookId: 'a' });
  signIn('ada', 'north');
  expect(idsIn(await api.get('/books'))).toEqual([]);
  signIn('ada', 'far-north');
  expect(idsIn(await api.get('/books'))).toEqual(['a']);
  expect(targets.at(-1)).toContain(after);
});

test('a view does not wait for a write of another tenant, if only a cookie tells the tenant', async () => {
  const withCookie: ClientOptions['fetch'] = async (target, init) =>
    fetch(target, { ...init, headers: [...new Headers(init.headers), ['authorization', `Bearer ${await token()}`]] });
  const api = connect({ token: undefined, fetch: withCookie, retryForMs: 0 });
  await api.post('/books', { bookId: 'a' });
  signIn('ada', 'south');
  expect(idsIn(await api.get('/books'))).toEqual([]);
});

test.each([
  ['another user', () => signIn('bob', 'north')],
  ['another tenant', () => signIn('ada', 'south')],
])('a write whose answer is lost is not repeated for %s', async (_, change) => {
  let sent = 0;
  const losing: ClientOptions['fetch'] = async (target, init) => {
    const answer = await fetch(target, init);
    change();
    return (sent += 1) === 1 ? Promise.reject(new TypeError('lost')) : answer;
  };
  const failed = await connect({ fetch: losing })
    .post('/books', { bookId: 'a' }, { key: 'k' })
    .catch((error) => error);
  expect([failed, sent]).toMatchObject([{ code: 'session-changed', key: 'k', canRetry: false }, 1]);
});

test('a call waits while its token cannot be had or has expired', async () => {
  const before = [offline, () => tokenOf('ada', 'north', -600)];
  token = () => before.shift()?.() ?? tokenOf('ada', 'north');
  expect(await connect().post('/books', { bookId: 'a' })).toMatchObject({ id: 'a' });
  expect(retried).toEqual(['no-token', 'token-invalid']);
});

test('a call ends if its token never comes, and at once if waiting cannot help', async () => {
  await expect(connect({ token: offline, retryForMs: 0 }).get('/books')).rejects.toThrow('login server');
  const [hanging, signal] = [connect({ token: () => new Promise(() => undefined) }), AbortSignal.timeout(20)];
  await expect(hanging.get('/books', {}, { signal })).rejects.toMatchObject({ name: 'TimeoutError' });
  for (const given of [await tokenOf('ada', 'north', -600), () => 'forged', () => undefined])
    await expect(connect({ token: given }).get('/books')).rejects.toMatchObject({ status: 401 });
  expect(retried).toEqual([]);
});

test('a watch outlives a token that cannot be had, is missing, or has expired', async () => {
  const answers = connect().watch('/books');
  await answers.next();
  const meanwhile: Record<string, typeof token> = {
    'no-token': offline,
    'token-missing': async () => undefined,
    'token-invalid': () => tokenOf('ada', 'north', -600),
  };
  const coming = answers.next();
  for (const [code, given] of Object.entries(meanwhile)) {
    token = given;
    endStreams();
    await waitUntil(code, () => retried.includes(code), { withinMs: 20_000, everyMs: 10 });
  }
  signIn('ada', 'north');
  await addFor('ada', 'north', 'a');
  expect(idsIn((await coming).value)).toEqual(['a']);
  await answers.return();
});

test('a watch shows nothing more of a former session, and ends once the user has left', async () => {
  await Promise.all([addFor('bob', 'north', 'of-bob'), addFor('bob', 'south', 'in-south')]);
  const api = connect({ retryForMs: 0 });
  const answers = api.watch('/books');
  await answers.next();
  signIn('bob', 'north');
  await addFor('ada', 'north', 'of-ada');
  expect(idsIn((await answers.next()).value)).toEqual(['of-bob']);
  const coming = answers.next();
  signIn('bob', 'south');
  await api.get('/books');
  expect(idsIn((await coming).value)).toEqual(['in-south']);
  token = async () => undefined;
  await addFor('bob', 'south', 'later');
  await expect(answers.next()).rejects.toMatchObject({ code: 'token-missing' });
});
