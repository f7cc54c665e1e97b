import { execFile } from 'node:child_process';
import path from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { Launched } from '@tradewind/run/os/launch.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { testDatabase, sql, testServer } from '../harness/database.ts';
import { runTradewind } from '../harness/run-tradewind.ts';
import { waitUntil } from '../harness/wait-until.ts';

jest.setTimeout(90_000);

// The shop has ports with tables of their own, so it shows that those work on one database too.

const ROOT = path.resolve(import.meta.dirname, '../..');
const COMMAND = path.join(ROOT, 'platform/cli/tradewind');

const KEYS = { PERSONAL_KEYS_IN_DATABASE: 'true' };

let database: Awaited<ReturnType<typeof testDatabase>>;
let env: Record<string, string>;
let serving: Launched;
let [origin, admin] = ['', ''];

const tradewind = (line: string) => runTradewind('', line.split(' '), { env: { ...env, TOPOLOGY: 'database' } });
const succeed = async (line: string) => {
  const { code, out, err } = await tradewind(line);
  if (code !== 0) throw new Error(`${line} ended with ${code}: ${err}${out}`);
  return out;
};
const statusOf = async (url: string, init?: RequestInit) => (await fetch(url, init).catch(() => undefined))?.status;
const untilReady = () =>
  serving.waitUntil('serve is ready', async () => (await statusOf(`${origin}/health/ready`)) === 200);

beforeAll(async () => {
  database = await testDatabase();
  const [port, adminPort] = await findFreePorts(2);
  [origin, admin] = [`http://127.0.0.1:${port}`, `http://127.0.0.1:${adminPort}`];
  env = { DATABASE_URL: database.url, HOST: '127.0.0.1', PORT: String(port), ADMIN_PORT: String(adminPort), ...KEYS };
  expect(await succeed('serve services/shop --migrate-only')).toBe('The tables of tradewind-shop are up to date.');
  const settings = { PATH: process.env.PATH, ...env, CONSOLE: 'on', DRAIN_MS: '1500' };
  serving = new Launched(COMMAND, ['serve', 'services/shop'], { cwd: ROOT, env: settings });
  await untilReady();
});

afterAll(async () => {
  await serving.stop('SIGKILL');
  await database.drop();
});

test('a customer is registered by the command line, and events, status, recover and the ledger work', async () => {
  await succeed('call POST /customers customerId=c name=Ada creditLimit:={"amount":10000,"currency":"EUR"}');
  expect(await succeed('events tail')).toContain('registered');
  expect(JSON.parse(await succeed('status --json')).processes).toContainEqual(
    expect.objectContaining({ service: 'orders', ready: true }),
  );
  expect(await succeed('recover')).toMatch(/^Nothing to recover/);
  expect(await succeed('recover --rewind order-history')).toContain('order-history');
  await untilReady();
  expect(await succeed('ledger check --wait 30s')).toMatch(/The ledger holds.$/);
  expect(await succeed('ledger acknowledgements')).toBe('No breach is acknowledged.');
});

test('a breach is acknowledged in the database, so that every later check knows', async () => {
  const gap = 'update tradewind_customers.events set version = version + $1';
  await sql(database.url, gap.replace('$1', '10'));
  expect((await tradewind('ledger check')).code).toBe(1);
  await succeed('ledger acknowledge --all --reason planted');
  expect(await succeed('ledger check')).toContain('acknowledged');
  await sql(database.url, gap.replace('$1', '-10'));
});

test('log levels are changed through the database', async () => {
  await succeed('log-level debug --service orders');
  expect(await (await fetch(`${admin}/log-levels`)).json()).toMatchObject({ services: { orders: { level: 'debug' } } });
});

test('metrics are on the admin port only, and count one pool', async () => {
  expect(await statusOf(`${origin}/metrics`)).toBe(404);
  const lines = (await (await fetch(`${admin}/metrics`)).text()).match(/^server_connections\{.*/gm) ?? [];
  expect(lines).toHaveLength(2);
  expect(lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0)).toBeLessThanOrEqual(5);
});

test("the console admits an operator's token only, and hands out no other", async () => {
  const ask = (token: string) => fetch(`${origin}/console/api/session`, { headers: { 'x-console-secret': token } });
  const [operator, customer] = [
    await succeed('token --role operator --name olga'),
    await succeed('token --customer c'),
  ];
  expect([(await ask('')).status, (await ask('secret')).status, (await ask(customer)).status]).toEqual([401, 401, 401]);
  expect(await (await ask(operator)).json()).toMatchObject({ token: operator, operator: 'olga' });
  expect(await statusOf(`${origin}/console/api/status`, { headers: { 'x-console-secret': operator } })).toBe(200);
  expect(await statusOf(`${origin}/v1/traces`, { method: 'POST' })).toBe(404);
  expect(await sql(database.url, `select from tradewind.issuer_keys where key::jsonb ? 'd'`)).toEqual([]);
});

test.each([
  [
    { DATABASE_URL: '', DATABASE_CONNECTIONS: '1' },
    2,
    /^tradewind: DATABASE_URL: is missing; DATABASE_CONNECTIONS: must be from 2/,
  ],
  [{ TOKENS_JWKS_URL: 'https://login.example/keys' }, 2, /^tradewind: TOKENS_ISSUER: is missing$/],
  [{ DATABASE_DIRECT_URL: await testServer() }, 2, /^tradewind: DATABASE_DIRECT_URL: gets no notifications/],
])('serve with %j ends with %i and one line', async (more, code, line) => {
  const result = await runTradewind('', ['serve', 'services/shop'], {
    env: { ...env, ADMIN_PORT: '', LOG_LEVEL: 'silent', ...more },
  });
  expect(result).toMatchObject({ code, err: expect.stringMatching(line) });
});

test('start names the variables of serve that it does not use', async () => {
  const { err } = await runTradewind('', ['start', 'none.ts'], {
    env: { ...env, TOKENS_ISSUER: 'https://login.example' },
  });
  expect(err).toMatch(/^tradewind: start does not use ADMIN_PORT, DATABASE_URL, HOST, PERSONAL_KEYS_IN_DATABASE: /);
});

test('a database that does not answer ends serve with 1, so that a host starts it again', async () => {
  const [closed] = await findFreePorts(1);
  const settings = {
    DATABASE_URL: `postgres://app:secret@127.0.0.1:${closed}/app`,
    ...KEYS,
    START_WITHIN_MS: '0',
    LOG_LEVEL: 'silent',
  };
  const { code, err } = await runTradewind('', ['serve', 'services/shop'], { env: settings });
  expect({ code, showsPassword: err.includes('secret') }).toEqual({ code: 1, showsPassword: false });
});

test('without a data folder, a command goes to DATABASE_URL', async () => {
  const options = { cwd: path.join(ROOT, 'services/contracts'), env: { PATH: process.env.PATH, ...env } };
  const out = await new Promise((resolve) =>
    execFile(COMMAND, ['dead-letters', 'list'], options, (_, text) => resolve(text)),
  );
  expect(out).toBe('There is no dead letter.\n');
});

test('at SIGTERM the process turns unready, serves on while it drains, and ends with 0', async () => {
  const exited = serving.stop('SIGTERM');
  await waitUntil('serve is unready', async () => (await statusOf(`${origin}/health/ready`)) === 503, { everyMs: 10 });
  expect(await statusOf(`${origin}/openapi.json`)).toBe(200);
  expect(await exited).toBe(0);
});
