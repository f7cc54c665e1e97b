import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { decodeCaller } from '@tradewind/chassis/http/caller.ts';
import { listen } from '@tradewind/chassis/http/express/listen.ts';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { endRecovery } from '@tradewind/event-store/continuity/recovery.ts';
import { DurableState } from '@tradewind/event-store/memory/durable.ts';
import { gateway, type GatewaySettings } from '@tradewind/gateway/service.ts';
import { recoverDatabases } from '@tradewind/upkeep/recovery/databases.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { contract, service, system, webhook } from 'tradewind';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import { BODY_LIMIT, PATH, postroomService, sign, type Notice } from '../../../test/systems/postroom/system.ts';
import type { DeclaredService } from '../services/service.ts';
import { manifestOf } from '../systems/runtime/manifest.ts';
import { assembleSystem } from '../systems/system.ts';

const systemOf = (declared: DeclaredService) => assembleSystem(system('post', { services: [declared] }), [declared]);
const notice = (id: string, mailId: string, ...says: Notice['says']): Notice => ({ id, mailId, says });

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

async function send(handler: Handler, line: string, body = '', signature = sign(body)['X-Signature']) {
  const [method = '', path = ''] = line.split(' ');
  const answer = await handler({ method, path, headers: { 'x-signature': signature }, body: Buffer.from(body) });
  return { ...answer, body: answer.body.toString() };
}

async function deliver({ handler }: { handler: Handler }, ...notices: Notice[]): Promise<string> {
  const { status, body } = await send(handler, `POST ${PATH}`, JSON.stringify({ notices }));
  const { outcome, code } = JSON.parse(body);
  return `${status} ${outcome ?? code}`;
}

const happened = () =>
  bed
    .stored('postroom')
    .filter(({ type }) => !type.startsWith('tradewind.engine.'))
    .map(({ type, data }) => `${type.split('.').at(-2)} ${Object(data).mailId}`);

describe('each item of a batch has one effect', () => {
  const [a, b, c] = [notice('1', 'a', 'Open'), notice('2', 'b', 'Arrived'), notice('3', 'c', 'Open', 'Click')];

  test('if it comes again in another batch, twice in one, or at two replicas at once', async () => {
    const [one, other] = [await bed.start(postroomService), await bed.start(postroomService)];
    expect(await deliver(one, a, b, a)).toBe('200 done');
    expect(await deliver(other, b, a)).toBe('200 repeated');
    expect(await Promise.all([deliver(one, b, c), deliver(other, c, a)])).toContain('200 done');
    expect(happened().sort()).toEqual(['arrived b', 'clicked c', 'opened a', 'opened c']);
    await expectLedgerToHold(bed, postroomService);
  });

  test('in the order of the batch, for items about one thing', async () => {
    const ids = Array.from({ length: 50 }, (_, index) => `m${index}`);
    const notices = ids.flatMap((id) => [notice(`${id}-1`, id, 'Arrived', 'Open'), notice(`${id}-2`, id, 'Click')]);
    expect(await deliver(await bed.start(postroomService), ...notices)).toBe('200 done');
    expect(happened()).toHaveLength(150);
  });

  test('if another item is refused or broken, and the provider is told to come again', async () => {
    const replica = await bed.start(postroomService);
    const early = notice('4', 'd', 'Arrived', 'Click', 'Arrived');
    expect(await deliver(replica, early, a)).toBe('409 mail-unopened');
    expect(await deliver(replica, notice('', 'e', 'Open'), early, b)).toBe('500 internal');
    expect(happened().sort()).toEqual(['arrived b', 'arrived d', 'opened a']);
    expect(await deliver(replica, notice('5', 'd', 'Open'), early, a)).toBe('200 done');
    expect(happened().slice(3)).toEqual(['opened d', 'clicked d', 'arrived d']);
  });

  test('after the database was lost, and recovered from the log', async () => {
    await deliver(await bed.start(postroomService), a, b, c);
    await bed.clock.sleep(2_000);
    await bed.stop();
    bed.memory.of('postroom').store = new DurableState();
    const runtime = { clock: bed.clock, random: bed.random, logger: pino({ level: 'silent' }) };
    const ports = bed.memory.portsOf(postroomService, { ...runtime, metrics: new Registry() });
    await recoverDatabases({
      system: systemOf(postroomService),
      runtime,
      portsOf: () => ports,
      settingsOf: () => ({}),
    });
    await endRecovery({ store: ports.store!, log: ports.log!, service: 'postroom' });
    expect(await deliver(await bed.start(postroomService), c, b, a)).toBe('200 repeated');
    await expectLedgerToHold(bed, postroomService);
  });

  test('and a batch without messages is ignored', async () => {
    const replica = await bed.start(postroomService);
    expect([await deliver(replica), await deliver(replica, notice('1', 'a'))]).toEqual(['200 ignored', '200 ignored']);
  });
});

describe('a challenge', () => {
  const text = 'text/plain; charset=utf-8';
  const script = '<script>alert(1)</script>';

  test.each([
    ['Slack', `POST ${PATH}`, JSON.stringify({ type: 'url_verification', challenge: script }), text, script],
    ['Zoom', `POST ${PATH}`, '{"plainToken":"t"}', 'application/json', '{"plainToken":"t"}'],
    ['Meta', `GET ${PATH}?hub.mode=subscribe&hub.verify_token=secret&hub.challenge=0115`, '', text, '0115'],
    ['Microsoft Graph', `POST ${PATH}?validationToken=Validation%3a+%3Cb%3E`, '', text, 'Validation: <b>'],
  ])('of %s is answered, and stores nothing', async (_, ...[line, body, type, expected]) => {
    const { handler } = await bed.start(postroomService);
    expect(await send(handler, line, body, body ? undefined : 'none')).toMatchObject({
      status: 200,
      headers: { 'content-type': type, 'x-content-type-options': 'nosniff' },
      body: expected,
    });
    expect(happened()).toEqual([]);
  });

  test.each([
    [`GET ${PATH}?hub.verify_token=wrong&hub.challenge=1`, ''],
    [`GET ${PATH}`, ''],
    [`POST ${PATH}`, '{"challenge":"c"}'],
    [`POST ${PATH}?validationToken=t`, '{"notices":[]}'],
  ])('is refused without its secret: %s %s', async (line, body) => {
    const { handler } = await bed.start(postroomService);
    expect(await send(handler, line, body, 'wrong')).toMatchObject({ status: 400 });
  });
});

test('the gateway counts each refusal, whoever makes it, and logs the first of each kind', async () => {
  const { handler } = await bed.start(postroomService);
  const logged: object[] = [];
  const logger = pino({ level: 'warn' }, { write: (line) => void logged.push(JSON.parse(line)) });
  const runtime = { clock: bed.clock, random: bed.random, logger, metrics: new Registry() };
  const ports = {
    http: createInProcessHttpClient(() => handler, bed.clock),
    tokens: { verify: async (token: string) => decodeCaller(token) },
  };
  const settings: Partial<GatewaySettings> = { rate: { perSecond: 0.001, burst: 3 }, timeoutMs: 1e9 };
  const door = gateway(manifestOf(systemOf(postroomService)), ports, runtime, settings);
  const server = await listen(door.handler, { port: 0, clock: systemClock, bodies: door.bodies, graceMs: 50 });
  const post = async (body: string, headers: Record<string, string> = sign(body), method = 'POST') =>
    (await fetch(server.url + PATH, { method, headers, body })).status;
  const unopened = JSON.stringify({ notices: [notice('1', 'a', 'Click')] });
  const statuses = [
    await post(''.padEnd(BODY_LIMIT + 1)),
    await post('{}', { authorization: 'Basic dTpw' }),
    await post('{}', {}, 'PUT'),
    await post('{}', {}),
    await post('{}', {}),
    await post(unopened),
    await post(unopened),
  ];
  await server.stop();
  expect(statuses).toEqual([413, 401, 405, 400, 400, 409, 429]);
  const codes = [
    'body-too-large',
    'token-invalid',
    'method-not-allowed',
    'webhook-unverified',
    'mail-unopened',
    'rate-limited',
  ];
  const unloggedByService = codes.filter((code) => code !== 'webhook-unverified');
  expect(logged).toMatchObject(unloggedByService.map((code) => ({ webhook: 'mail', code })));
  expect((await runtime.metrics.getSingleMetric('webhook_refusals_total')?.get())?.values).toEqual(
    codes.map((code) => ({ labels: { webhook: 'mail', code }, value: code === 'webhook-unverified' ? 2 : 1 })),
  );
});

test.each([
  [{ bodyLimit: '1mb' }, 'must be a number of bytes'],
  [{ bodyLimit: 2 ** 24 + 1 }, 'must be a number of bytes'],
  [{ challenge: () => 'c' }, 'inQuery, inDelivery or both'],
  [{ challenge: { inBody: () => 'c' } }, 'inQuery, inDelivery or both'],
])('a webhook with %j is refused', (more: object, says) => {
  const door = contract('door');
  const plain = { path: PATH, headers: [], verify: () => ({}), id: () => '1', handle: () => undefined };
  const declare = () => service(door, [webhook(door, 'mail', { ...plain, ...more })]);
  expect(() => manifestOf(systemOf(declare()))).toThrow(says);
});
