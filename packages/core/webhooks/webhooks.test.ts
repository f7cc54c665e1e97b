import { afterEach, describe, expect, test } from '@jest/globals';
import { decodeCaller } from '@tradewind/chassis/http/caller.ts';
import { listen } from '@tradewind/chassis/http/express/listen.ts';
import type { Handler, RawRequest } from '@tradewind/chassis/http/raw.ts';
import { createUndiciHttpClient } from '@tradewind/chassis/http/undici/client.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { endRecovery } from '@tradewind/event-store/continuity/recovery.ts';
import { DurableState } from '@tradewind/event-store/memory/durable.ts';
import { gateway } from '@tradewind/gateway/service.ts';
import { recoverDatabases } from '@tradewind/upkeep/recovery/databases.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { contract, Problem, service, system, webhook } from 'tradewind';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { PATH, payment, signed, stripeEvent } from '../../../test/systems/till/deliveries.ts';
import { tillService } from '../../../test/systems/till/system.ts';
import type { ServicePorts } from '../services/runtime/service-ports.ts';
import type { DeclaredService } from '../services/service.ts';
import { manifestOf, type Manifest } from '../systems/runtime/manifest.ts';
import { outlineOf } from '../systems/runtime/outline.ts';
import { assembleSystem } from '../systems/system.ts';

const systemOf = (declared: DeclaredService) => assembleSystem(system('market', { services: [declared] }), [declared]);
const market = systemOf(tillService);
const logger = pino({ level: 'silent' });
const opened = stripeEvent('evt_opened', 'charge.dispute.created', { id: 'd1' });
const noted = stripeEvent('evt_noted', 'charge.dispute.updated', { id: 'd1' });

let bed = new SystemTestBed();
const cleanUps: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0)) await cleanUp();
  await bed.stop();
  bed = new SystemTestBed();
});

describe('through the gateway, over HTTP', () => {
  /** Serves the till behind a gateway, each on a socket. The manifest travels as JSON, as it does in a deployment. */
  async function open(manifest: Manifest = manifestOf(market)) {
    const replica = await bed.start(tillService);
    const arrived: RawRequest[] = [];
    // The gateway's deadline is in real time, and the service runs in virtual time.
    const recording: Handler = (request) => {
      arrived.push(request);
      return replica.handler({ ...request, headers: { ...request.headers, 'x-deadline': '' } });
    };
    const options = { port: 0, clock: systemClock, graceMs: 50 };
    const inner = await listen(recording, options);
    const http = createUndiciHttpClient({ resolve: () => inner.url, clock: systemClock });
    const tokens = { verify: async (token: string) => decodeCaller(token) };
    const runtime = { clock: systemClock, random: bed.random, logger, metrics: new Registry() };
    const outer = await listen(
      gateway(JSON.parse(JSON.stringify(manifest)), { http, tokens }, runtime).handler,
      options,
    );
    cleanUps.push(outer.stop, http.close, inner.stop);
    const deliver = async (body: string, headers = signed(body, bed.clock.now()), path = PATH) => {
      const response = await fetch(outer.url + path, { method: 'POST', headers, body });
      const { outcome, code } = (await response.json()) as Record<string, string>;
      return `${response.status} ${outcome ?? code}`;
    };
    return { replica, arrived, deliver, url: outer.url };
  }

  test("a delivery that Stripe has signed, sent twice and before its saga's step waits, has one effect", async () => {
    const { replica, deliver } = await open();
    const sale = async () => (await bed.request(replica, 'GET /sales/s1')).body;
    await bed.request(replica, 'POST /sales', { body: { saleId: 's1' } });
    const deposit = payment('evt_1', 's1');
    expect((await Promise.all([deliver(deposit), deliver(deposit)])).sort()).toEqual(['200 done', '200 repeated']);
    expect(await sale()).toMatchObject({ steps: ['wait'] });
    await bed.clock.sleep(5_000);
    expect(await sale()).toMatchObject({ steps: ['balance'] });
    expect(bed.stored('till').filter(({ type }) => type.includes('paid'))).toMatchObject([
      { data: { saleId: 's1', amount: 500 }, causationid: 'webhook:stripe:evt_1', authid: 'stripe' },
    ]);
    expect(await deliver(payment('evt_2', 's1'))).toBe('200 done');
    await expectLedgerToHold(bed, tillService);
    expect(await sale()).toMatchObject({ outcome: 'confirmed' });
  });

  test('a changed byte, an old or missing signature, a large body and an ignored event change nothing', async () => {
    const { deliver } = await open();
    const [body, now] = [payment('evt_1', 's1'), bed.clock.now()];
    expect(await deliver(body.replace('500', '900'), signed(body, now))).toBe('400 webhook-unverified');
    expect(await deliver(body, signed(body, now - 301_000))).toBe('400 webhook-unverified');
    expect(await deliver(body, {})).toBe('400 webhook-unverified');
    expect(await deliver(''.padEnd(100 * 1024 + 1))).toBe('413 body-too-large');
    expect(await deliver(stripeEvent('evt_1', 'customer.created', {}).padEnd(100 * 1024))).toBe('200 ignored');
    expect(bed.stored('till')).toEqual([]);
    expect(await deliver(body)).toBe('200 done');
  });

  test('a long body with a wrong signature gets 400', async () => {
    const { deliver } = await open();
    expect(await deliver('x'.repeat(90_000), signed('{}', bed.clock.now()))).toBe('400 webhook-unverified');
  });

  test('only the route that names a header gets it, and no manifest lets an identity through', async () => {
    const manifest = manifestOf(market);
    manifest.routes.find(({ path }) => path === PATH)?.headers?.push('x-caller', 'x-caller-proof');
    const { deliver, arrived } = await open(manifest);
    const headers = { 'stripe-signature': 's', 'x-other': 'o', 'x-caller': 'operator:eve', 'x-caller-proof': 'p' };
    await deliver('{}', headers);
    await deliver('{}', { ...headers, authorization: 'Bearer customer:ada' }, '/sales');
    expect(arrived.map((request) => Object.keys(headers).map((name) => request.headers[name]))).toEqual([
      ['s', undefined, undefined, undefined],
      [undefined, undefined, 'customer:ada', undefined],
    ]);
  });

  test('OpenAPI has the route with its header, and the outline has the webhook', async () => {
    const { url } = await open();
    await waitUntil('the document', async () => (await fetch(`${url}/openapi.json`)).ok);
    const { post } = Object(await (await fetch(`${url}/openapi.json`)).json()).paths[PATH];
    expect(post).toMatchObject({ security: [{}], requestBody: { content: { '*/*': {} } } });
    expect(post.parameters).toMatchObject([{ name: 'Stripe-Signature', in: 'header', required: true }]);
    expect(post.responses[400].description).toContain('webhook-unverified');
    expect(outlineOf(market).services[0]?.parts).toContainEqual({ kind: 'webhook', name: 'stripe' });
  });
});

async function deliverTo({ handler }: Replica, body: string): Promise<string> {
  const headers = { 'stripe-signature': signed(body, bed.clock.now())['Stripe-Signature'] ?? '' };
  const answer = await handler({ method: 'POST', path: PATH, headers, body: Buffer.from(body) });
  const { outcome, code } = JSON.parse(answer.body.toString());
  return `${answer.status} ${outcome ?? code}`;
}

describe('a delivery has one effect', () => {
  test.each([
    ['an event', payment('evt_1', 's1'), ['paid']],
    ['a command', opened, ['opened']],
    ['an id that is too long for a name', payment('a/'.repeat(300), 's1'), ['paid']],
  ])('if two replicas get it at once: %s', async (_, body, events) => {
    const replicas = [await bed.start(tillService), await bed.start(tillService)];
    const answers = await Promise.all(replicas.map((replica) => deliverTo(replica, body)));
    expect([answers.sort(), bed.happened('till')]).toEqual([['200 done', '200 repeated'], events]);
  });

  test('and is not refused, if another replica commits it just before the aggregate is loaded', async () => {
    const fast = await bed.start(tillService);
    const ports = ({ store }: ServicePorts) => ({
      store: store && {
        ...store,
        load: async (wanted: Parameters<typeof store.load>[0]) => {
          if (wanted[0]?.stream === 'dispute-d1') await deliverTo(fast, opened);
          return store.load(wanted);
        },
      },
    });
    expect(await deliverTo(await bed.start(tillService, { ports }), opened)).toBe('200 repeated');
  });

  test('if the aggregate has refused it at first, and after all idempotency keys are pruned', async () => {
    const replica = await bed.start(tillService);
    expect(await deliverTo(replica, noted)).toBe('409 dispute-unknown');
    await deliverTo(replica, opened);
    expect(await deliverTo(replica, noted)).toBe('200 done');
    await replica.ports.store?.prune({ inbox: Number.MAX_SAFE_INTEGER, answers: Number.MAX_SAFE_INTEGER });
    expect([await deliverTo(replica, noted), bed.happened('till')]).toEqual(['200 repeated', ['opened', 'noted']]);
  });

  test('after its database was lost, and recovered from the log', async () => {
    const bodies = [payment('evt_1', 's1'), opened, noted];
    const before = await bed.start(tillService);
    for (const body of bodies) await deliverTo(before, body);
    await bed.clock.sleep(2_000);
    await bed.stop();
    bed.memory.of('till').store = new DurableState();

    const runtime = { clock: bed.clock, random: bed.random, logger };
    const ports = bed.memory.portsOf(tillService, { ...runtime, metrics: new Registry() });
    await recoverDatabases({ system: market, runtime, portsOf: () => ports, settingsOf: () => ({}) });
    await endRecovery({ store: ports.store!, log: ports.log!, service: 'till' });
    const after = await bed.start(tillService);
    for (const body of bodies) expect(await deliverTo(after, body)).toBe('200 repeated');
    expect(bed.happened('till').sort()).toEqual(['noted', 'opened', 'paid']);
  });
});

describe('a declaration', () => {
  const door = contract('door');
  const declare = (more: { path?: string; headers?: string[]; verify?: () => Promise<object | false> }) =>
    service(door, [
      webhook(door, 'bell', {
        path: PATH,
        headers: [],
        verify: () => ({}),
        id: () => '1',
        handle: () => undefined,
        ...more,
      }),
    ]);

  test.each(['X-Caller', 'x-caller-actor', 'x-caller-proof', 'x-deadline', 'Authorization', 'host', 'a b'])(
    'cannot name the header %s',
    (name) => expect(() => manifestOf(systemOf(declare({ headers: [name] })))).toThrow('does not take from a client'),
  );

  test('cannot have a parameter in its path', () => {
    expect(() => declare({ path: '/hooks/{id}' })).toThrow('cannot have parameters');
  });

  test.each<[string, () => Promise<false>]>([
    ['400 webhook-unverified', async () => false],
    ['500 internal', async () => JSON.parse('true')],
    ['503 service-unavailable', () => Promise.reject(new Problem('service-unavailable', 'The vault is down.'))],
  ])('has a verify that can answer %s', async (answer, verify) => {
    expect(await deliverTo(await bed.start(declare({ verify })), '{}')).toBe(answer);
  });
});
