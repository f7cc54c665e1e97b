import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { openLocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { inSchema } from '@tradewind/chassis/postgres/schema.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { RetryingClient } from '@tradewind/client/client.ts';
import { loadSystem } from '@tradewind/core/systems/load.ts';
import { databaseVariable, rabbitmqVariable } from '@tradewind/kubernetes/connection-info.ts';
import { testDatabase } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { POISON } from '../../../test/systems/sample-clinic.ts';
import { composeProjectOf, startCompose, withComposeServers } from '../compose/platform.ts';
import type { ComposeOptions, ComposePlatform } from '../compose/platform.ts';
import { composeDown } from '../compose/servers/docker.ts';
import { findFreeServerPorts } from '../../../test/brokers/free-ports.ts';
import { composeOwnerAccess } from '../compose/servers/owner-access.ts';
import { findFreePorts } from '../os/ports.ts';
import { databasesOf } from '../running-system/databases.ts';
import { changeAcknowledgementsAt } from '../running-system/one-database/acknowledgements.ts';
import { lockOf } from '../running-system/one-database/locks.ts';
import { tokenIdentity } from '../running-system/token-identity.ts';
import { Session } from './session.ts';

// One story, told in order: the clinic goes from `serve` to servers that variables name, back, and there again.

const COMMAND = path.join(import.meta.dirname, '../../cli/tradewind');
const CLINIC = path.join(import.meta.dirname, '../../../test/systems/sample-clinic-tables.ts');

jest.setTimeout(240_000);

let database: Awaited<ReturnType<typeof testDatabase>>;
let compose: ComposeOptions;
let env: NodeJS.ProcessEnv;
let serve: ChildProcess;
let oldOrigin: string;
let old: RetryingClient;
let platform: ComposePlatform | undefined;

function tradewind(args: string[], more: NodeJS.ProcessEnv = {}) {
  const child = spawn(COMMAND, args, { env: { ...env, ...more }, stdio: ['ignore', 'pipe', 'pipe'] });
  let err = '';
  child.stderr.on('data', (said) => (err += String(said)));
  const ended = Promise.all([text(child.stdout), once(child, 'close')]).then(([out, [code]]) => ({ code, out, err }));
  return { child, ended, said: () => err };
}

const move = (...args: string[]) => tradewind(['move', CLINIC, '--to', 'environment', ...args]);
const isOldReady = async () => (await fetch(`${oldOrigin}/health/ready`).catch(() => undefined))?.ok === true;
const register = (client: RetryingClient, patientId: string, name = `Name of ${patientId}`) =>
  client.send({ method: 'POST', path: '/patients', key: patientId, body: { patientId, name, mail: 'a@b.example' } });
const read = async (client: RetryingClient, route: string) => (await client.send({ method: 'GET', path: route })).body;

async function expectRefusal(run: ReturnType<typeof move>, reason: string): Promise<void> {
  const { code, err } = await run.ended;
  expect({ code, last: err.trim().split('\n').at(-1) }).toEqual({ code: 2, last: expect.stringContaining(reason) });
}

async function inDatabase<Result>(url: string | undefined, work: (session: Session) => Promise<Result>) {
  const session = await Session.open(url ?? '', 'write');
  return work(session).finally(() => session.close());
}

/** Starts a move, and the new services once it waits for them. */
async function moveWithServices() {
  const run = move('--json');
  await waitUntil('the history is copied', () => run.said().includes('Copied') || run.child.exitCode !== null);
  expect(run.said()).toContain('Copied');
  platform = await startCompose(compose);
  const { code, out, err } = await run.ended;
  expect({ code, err }).toMatchObject({ code: 0 });
  return JSON.parse(out) as unknown;
}

async function withNewClient(work: (client: RetryingClient) => Promise<void>): Promise<void> {
  const token = () => platform!.token({ operator: 'olga' });
  const client = new RetryingClient({ origin: () => platform!.origin, token, retryWindowMs: 30_000 });
  await work(client).finally(() => client.close());
}

function describeServers(): NodeJS.ProcessEnv {
  const { system, data, ports } = compose;
  const variables = databasesOf(system).map(({ name, owner }) => {
    const reach = composeOwnerAccess(system, data, ports!)(owner);
    if (reach.topology === 'embedded') throw new Error('compose has real servers');
    const { kafka, rabbitmq } = reach.operator;
    return {
      [databaseVariable(name)]: reach.databases[name],
      [rabbitmqVariable(owner)]: rabbitmq.url,
      RABBITMQ_CA_FILE: rabbitmq.caFile,
      RABBITMQ_MANAGEMENT_URL: `https://127.0.0.1:${ports!.management}`,
      KAFKA_BROKERS: kafka.brokers.join(),
      KAFKA_CA_FILE: kafka.caFile,
      KAFKA_MECHANISM: 'plain',
      KAFKA_USERNAME: kafka.username,
      KAFKA_PASSWORD: kafka.password,
    };
  });
  return Object.assign({}, ...variables) as NodeJS.ProcessEnv;
}

beforeAll(async () => {
  database = await testDatabase();
  const data = mkdtempSync('/var/tmp/tradewind-test-move-');
  const [system, ports] = [await loadSystem(CLINIC), await findFreeServerPorts()];
  compose = { system, data, ports, port: 0, project: `tradewind-test-move-${process.pid}`, say: () => undefined };
  await withComposeServers(compose, () => Promise.resolve());
  const [port] = await findFreePorts(1);
  oldOrigin = `http://127.0.0.1:${port}`;
  const issuer = await openLocalIssuer({ folder: data, ...tokenIdentity, clock });
  writeFileSync(path.join(data, 'old-jwks.json'), JSON.stringify(issuer.jwks));
  const tokens = { TOKENS_JWKS_FILE: path.join(data, 'old-jwks.json'), TOKENS_ISSUER: tokenIdentity.issuer };
  const served = { ...process.env, NODE_OPTIONS: '', DATABASE_URL: database.url, PERSONAL_KEYS_IN_DATABASE: 'true' };
  serve = spawn(COMMAND, ['serve', CLINIC], {
    env: { ...served, ...tokens, HOST: '127.0.0.1', PORT: `${port}` },
    stdio: 'ignore',
  });
  await waitUntil('the clinic is served', isOldReady);
  const token = await issuer.issue({ operator: 'olga' });
  old = new RetryingClient({ origin: () => oldOrigin, token: () => Promise.resolve(token), retryWindowMs: 30_000 });
  env = {
    ...served,
    ...describeServers(),
    NEW_PERSONAL_KEYS_URL: pathToFileURL(path.join(data, 'personal-keys')).href,
    ACKNOWLEDGED_BREACHES_FILE: path.join(data, 'acknowledged-breaches.json'),
  };
});

afterAll(async () => {
  await Promise.all([old?.close(), platform?.stop(), serve?.kill('SIGKILL') && once(serve, 'exit')]);
  await Promise.all([composeDown(composeProjectOf(compose), { volumes: true }), database.drop()]);
  rmSync(compose.data, { recursive: true });
});

test('a dry run counts what there is, and creates nothing', async () => {
  for (const patientId of ['ada', 'bob']) expect((await register(old, patientId)).status).toBe(200);
  await old.send({ method: 'POST', path: '/personal-data/patients/erasures', key: 'e', body: { subject: 'bob' } });
  const signed = { by: 'olga', at: '2030-01-01T00:00:00Z', reason: 'settled' };
  const acknowledgement = { ...signed, id: 1, invariants: {}, subjects: [], digests: [] };
  await changeAcknowledgementsAt(inSchema(database.url, 'tradewind'), () => [acknowledgement]);
  const { out, err } = await move('--dry-run', '--json').ended;
  expect(err).toBe('');
  expect(JSON.parse(out)).toMatchObject({ state: 'empty', personalKeys: 2, acknowledgements: 1 });
  const tables = `select from pg_tables where schemaname not in ('pg_catalog', 'information_schema')`;
  expect(await inDatabase(env.PATIENTS_DATABASE_URL, (session) => session.rows(tables))).toEqual([]);
});

test('servers that have data, keys without a new store, and a way back before the move are refused', async () => {
  await inDatabase(env.VISITS_DATABASE_URL, async (session) => {
    await session.run('create table theirs as select 1 as id');
    await expectRefusal(move(), 'the new servers are not empty: the database visits has rows in public.theirs');
    await session.run('drop table theirs');
  });
  const keyless = tradewind(['move', CLINIC, '--to', 'environment'], { NEW_PERSONAL_KEYS_URL: '' });
  await expectRefusal(keyless, 'NEW_PERSONAL_KEYS_URL');
  await expectRefusal(move('--back'), 'the system has not moved');
});

test('a second move is refused while one runs, and Ctrl-C leaves `serve` in charge', async () => {
  const first = move();
  await waitUntil('the history is copied', () => first.said().includes('Copied'));
  await expectRefusal(move(), 'another `tradewind move` is at work');
  first.child.kill('SIGINT');
  expect((await first.ended).code).toBe(130);
  expect((await register(old, 'cyd')).status).toBe(200);
});

test('a switch that takes too long is called off, and the new services go on waiting', async () => {
  await inDatabase(database.url, async (session) => {
    // This is the lock of a process that does not end its work. It holds each pause up for three seconds.
    await session.run(`select pg_advisory_lock_shared(${lockOf('tradewind', 'running')})`);
    const run = move('--max-pause', '2500ms');
    await waitUntil('the history is copied', () => run.said().includes('Copied'));
    const whileStarting = () =>
      expectRefusal(run, 'the last copy did not end within 2.5 s').then(() =>
        Promise.reject(new Error('the move has ended')),
      );
    await expect(startCompose({ ...compose, whileStarting })).rejects.toThrow('the move has ended');
  });
  expect((await register(old, 'cyd')).headers['idempotent-replay']).toBe('true');
});

test('writes are not paused while a transaction that has started a saga stays open', async () => {
  await inDatabase(database.url, async (session) => {
    await session.run(`begin; select pg_advisory_xact_lock_shared(${lockOf('tradewind', 'fence')})`);
    const run = move();
    await waitUntil('the history is copied', () => run.said().includes('Copied'));
    const whileStarting = () =>
      expectRefusal(run, 'stays open').then(() => Promise.reject(new Error('the move has ended')));
    await expect(startCompose({ ...compose, whileStarting })).rejects.toThrow('the move has ended');
    expect(run.said()).not.toContain('Pausing');
  });
});

test('the system moves, and can go back while nothing new is written', async () => {
  expect(await moveWithServices()).toMatchObject({ state: 'moved', pausedMs: expect.any(Number) });
  expect(await isOldReady()).toBe(false);
  await withNewClient(async (client) => {
    expect(await read(client, '/patients/ada')).toMatchObject({ state: { name: 'Name of ada' } });
    expect((await register(client, 'ada')).headers['idempotent-replay']).toBe('true');
  });
  await expectRefusal(move('--back'), 'stop the new services first');
  await platform!.stop();
  platform = undefined;
  expect(await move('--back').ended).toMatchObject({ code: 0, err: '' });
  await waitUntil('the old process serves again', isOldReady);
  expect((await register(old, 'dan')).status).toBe(200);
});

test('it moves again with its keys, erasures, views, tables, parked records and acknowledgements', async () => {
  await register(old, 'eve', POISON);
  const countParked = (url: string | undefined, schema: string) =>
    inDatabase(url, async (session) => (await session.rows(`select from ${schema}.records`)).length);
  await waitUntil('a record is parked', async () => (await countParked(database.url, 'tradewind_visits__parking')) > 0);
  await moveWithServices();
  await withNewClient(async (client) => {
    expect(await read(client, '/patients/bob')).toMatchObject({ state: { name: '[erased]' } });
    expect(JSON.stringify(await read(client, '/directory/dan'))).toContain('Dear Name of dan');
    await register(client, 'fay');
    const visit = { visitId: 'first', wardId: 'w', patientId: 'dan', name: 'Name of dan' };
    await client.send({ method: 'POST', path: '/visits', key: 'first', body: visit });
    await waitUntil('the visit has ended', async () =>
      /confirmed/.test(JSON.stringify(await read(client, '/visits/first'))),
    );
  });
  const readCards = () =>
    inDatabase(env.VISITS_DATABASE_URL, (session) => session.rows('select patient from tables.cards order by 1'));
  await waitUntil('the projection has gone on', async () => (await readCards()).length >= 6);
  expect(await readCards()).toEqual(['ada', 'bob', 'cyd', 'dan', 'eve', 'fay'].map((patient) => ({ patient })));
  expect(await countParked(env.VISITS_DATABASE_URL, 'parking')).toBe(1);
  expect(readFileSync(env.ACKNOWLEDGED_BREACHES_FILE!, 'utf8')).toContain('settled');
  expect(readFileSync(path.join(compose.data, 'logs/patients.log'), 'utf8')).not.toContain('tradewind recover');
  expect(await platform!.checkLedger()).toMatchObject({ holds: true });
});

test('after the first new write there is no way back, and another run changes nothing', async () => {
  await expectRefusal(move('--back'), 'there is no way back');
  expect(await move().ended).toMatchObject({ code: 0, out: expect.stringContaining('has moved already') });
  expect(await isOldReady()).toBe(false);
  expect(await platform!.checkLedger()).toMatchObject({ holds: true });
});
