import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { withClient } from '../../../test/harness/database.ts';
import { runTradewind } from '../../../test/harness/run-tradewind.ts';
import { RunningPlatform, type Json } from '../../../test/harness/running-platform.ts';

/** A marker in every private or secret text, so that one search finds any leak. */
const MARK = 'markwell7731';
const name = `Zoë "${MARK}" Ångström`;
const paymentMethod = `card-${MARK}`;

interface Line extends Json {
  msg: string;
  trace_id?: string;
  correlation_id?: string;
}

let running: RunningPlatform;
let productIds: string[];
beforeAll(async () => {
  running = await RunningPlatform.start();
  ({ productIds } = await running.createShop());
  expect(await runTradewind(running.platform.folder, ['log-level', 'debug'])).toMatchObject({ code: 0, err: '' });
});
afterAll(() => running.stop());

const logFile = () => readFileSync(path.join(running.platform.folder, 'platform.log'), 'utf8');
const lines = () =>
  logFile()
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Line);

const customer = (customerId: string) => ({ customerId, name, creditLimit: { amount: 100_000, currency: 'EUR' } });
const order = (orderId: string) => ({
  orderId,
  customerId: 'zoe',
  paymentMethod,
  lines: [{ productId: productIds[0]!, quantity: 1 }],
});

/** Makes the database refuse new events from now on, with an error that quotes the data. */
async function refuseEvents(database: string, quoted: string): Promise<void> {
  await withClient(running.databases[database] ?? '', (client) =>
    client.query(`create function refuse() returns trigger language plpgsql as $$ begin
        raise exception 'cannot keep %', ${quoted} using errcode = '22000', detail = ${quoted};
      end $$;
      create trigger refuse before insert on events for each row execute function refuse()`),
  );
}

async function allowEvents(database: string): Promise<void> {
  await withClient(running.databases[database] ?? '', (client) => client.query('drop function refuse cascade'));
}

test('names, cards, tokens, keys and passwords are in no log, metric or trace, whatever fails', async () => {
  const key = `key-${MARK}`;
  expect(await running.request('POST', '/customers', { body: customer('zoe'), key })).toMatchObject({ status: 201 });
  await running.placeAndSettle(order('o-good'));

  const bad = await Promise.all([
    running.request('POST', '/customers', { body: `{"name": "${MARK}` }),
    running.request('POST', '/customers', { body: { ...customer('zoe'), [MARK]: MARK, address: MARK } }),
    running.request('GET', `/orders?email=${MARK}@example.org`),
    running.request('GET', '/orders', { as: 'nobody', headers: { authorization: `Bearer ${MARK}.${MARK}.${MARK}` } }),
    running.request('GET', '/orders', { as: 'nobody', headers: { authorization: `Basic ${MARK}` } }),
    running.request('POST', '/orders', { body: order('o-bad'), headers: { 'x-caller': `customer:${MARK} ` } }),
  ]);
  expect(bad.slice(0, 5).map(({ status }) => status)).toEqual([400, 422, 422, 401, 401]);

  await refuseEvents('customers', 'new.envelope::text');
  expect(await running.request('POST', '/customers', { body: customer('zoe-2') })).toMatchObject({ status: 500 });
  await allowEvents('customers');

  await refuseEvents('payments', `'${paymentMethod}'`);
  await running.placeOrder(order('o-refused'));
  const failed = (line: Line) => line.msg === 'task not done' && line.correlation_id === 'o-refused';
  while (!lines().some(failed)) await new Promise((resolve) => setTimeout(resolve, 20));
  await allowEvents('payments');

  const token = await running.token('operator');
  const metrics = await running.request('GET', '/metrics');
  const traces = await Promise.all(
    ['o-good', 'o-refused'].map((id) => running.request('GET', `/console/api/traces/${id}`)),
  );
  expect(traces.every(({ text }) => text.includes('spanId'))).toBe(true);
  const { folder } = running.platform;
  const files = readdirSync(folder)
    .filter((file) => statSync(path.join(folder, file)).isFile())
    .map((file) => [file, readFileSync(path.join(folder, file), 'utf8')] as const);
  expect(files.map(([file]) => file)).toEqual(expect.arrayContaining(['platform.log', 'postgres.log']));
  const isPrivate = (text: string) => text.includes(MARK) || text.includes(token);
  const told = [
    ...files,
    ['metrics', metrics.text],
    ...traces.map(({ text }) => ['trace', text.replaceAll('},', '},\n')]),
  ];
  expect(told.map(([where, text = '']) => [where, text.split('\n').filter(isPrivate)])).toEqual(
    told.map(([where]) => [where, []]),
  );

  const messages = lines().map(({ msg }) => msg);
  expect(messages).toEqual(expect.arrayContaining(['request', 'a request failed unexpectedly', 'task not done']));
});

test('a line about a request or a command names its trace and its order', async () => {
  const failed = lines().find((line) => line.msg === 'task not done' && line.correlation_id === 'o-refused');
  const asked = lines().find((line) => line.msg === 'request' && line['route'] === '/orders' && line['status'] === 202);
  expect(asked).toMatchObject({ service: expect.any(String), trace_id: expect.stringMatching(/^[0-9a-f]{32}$/) });
  expect(failed).toMatchObject({
    service: 'payments',
    trace_id: expect.stringMatching(/^[0-9a-f]{32}$/),
    span_id: expect.stringMatching(/^[0-9a-f]{16}$/),
    correlation_id: 'o-refused',
  });
  expect(lines().filter((line) => line.trace_id === failed?.trace_id && line['service'] === 'gateway')).toHaveLength(1);
});

test('tradewind log-level tells and changes what one service logs', async () => {
  const tradewind = (...args: string[]) => runTradewind(running.platform.folder, ['log-level', ...args]);
  expect(await tradewind('usual')).toMatchObject({ code: 0 });
  const { out } = await tradewind('info', '--service', 'orders', '--for', '90s', '--json');
  expect(JSON.parse(out)).toEqual([
    { process: 'platform', service: 'orders', level: 'info', usual: 'silent', until: expect.any(String) },
  ]);
  expect((await tradewind()).out).toMatch(
    /^PROCESS +SERVICE +LEVEL +USUAL +UNTIL\n.*\n[^]*platform +gateway +silent +silent\n?/,
  );
  expect(await tradewind('debug', '--service', 'order')).toMatchObject({
    code: 2,
    err: 'tradewind: no process has a service order',
  });
  expect(await tradewind('debug', '--for', '2d')).toMatchObject({ code: 2, err: expect.stringMatching(/refuses/) });
});
