import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { decodeCaller } from '@tradewind/chassis/http/caller.ts';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import { assembleSystem } from '@tradewind/core/systems/system.ts';
import express from 'express';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { aggregate, contract, get, id, post, router, saga, service, system, view, z } from 'tradewind';
import { SystemTestBed } from '../../test/harness/system-test-bed.ts';
import { gateway } from './service.ts';

const note = z.object({ noteId: id, seconds: z.int().default(1) });
const notes = contract('notes', { commands: { Write: note }, events: { Written: note } });
const one = aggregate(notes, 'note', { id: 'noteId', initial: {}, decide: { Write: notes.Written }, evolve: {} });
const list = view('list', { from: [notes], row: note, key: 'noteId', on: { Written: (_, data) => data } });
const resting = saga(notes, 'rest', { input: note, id: 'noteId' }).wait(({ seconds }) => `${seconds}s`);
const all = { roles: ['customer'], shared: true };
const slow = router(
  '/slow',
  ({ runtime }) => express.Router().get('/', (_, response) => runtime.clock.sleep(5_000).then(() => response.json({}))),
  { roles: ['customer'], tenanted: true, shared: true },
);
const parts = [
  one,
  slow,
  post('/notes', notes.Write, { ...all, takes: 'all', shows: 'all' }),
  get('/notes', list, { ...all, shows: 'all' }),
  post('/rests', resting, { ...all, takes: 'all' }),
];
const declared = service(notes, parts, { tenants: true });
const manifest = manifestOf(
  assembleSystem(system('desk', { platformRole: 'platform', services: [declared], tenants: true }), [declared]),
);

const LIMIT = 200;
let bed: SystemTestBed;
let door: ReturnType<typeof gateway>;
let asked: number;

beforeEach(async () => {
  [bed, asked] = [new SystemTestBed(), 0];
  const { handler } = await bed.start(declared);
  const http = createInProcessHttpClient(() => (raw) => ((asked += 1), handler(raw)), bed.clock);
  const runtime = { clock: bed.clock, random: bed.random, logger: pino({ level: 'silent' }), metrics: new Registry() };
  const limits = { maxInFlight: 20, maxWaiting: LIMIT, streams: { inAll: 40, ofCaller: 10 } };
  door = gateway(manifest, { http, tokens: { verify: async (token) => decodeCaller(token) } }, runtime, limits);
});
afterEach(async () => {
  door.interruptWaits!();
  await bed.stop();
});

async function send(who: string, line: string, body?: object, more = {}) {
  const [[name, tenant], [method = '', path = ''], begun] = [who.split('@'), line.split(' '), bed.clock.now()];
  const headers = {
    authorization: `Bearer customer:${name};tenant=${tenant}`,
    'content-type': 'application/json',
    'idempotency-key': bed.random.id(),
    ...more,
  };
  const answer = await door.handler({ method, path, headers, body: Buffer.from(JSON.stringify(body) ?? '') });
  return { ...answer, body: answer.rest ? {} : JSON.parse(answer.body.toString()), ms: bed.clock.now() - begun };
}

const STREAM = { accept: 'text/event-stream' };
const neverWritten = async (who: string) =>
  `GET /notes?after=${(await send(who, 'POST /notes', { noteId: 'n' })).body.after.replace('.1.', '.9.')}`;

/** Each way to wait gives a function that sends one such request of a caller of the tenant `south`. */
const ways: Record<string, () => Promise<(who: string) => Promise<unknown>>> = {
  'reads whose write never comes': async () => {
    const line = await neverWritten('eve@south');
    return (who) => send(who, line);
  },
  'event streams whose write never comes': async () => {
    const line = await neverWritten('eve@south');
    return (who) => send(who, line, undefined, STREAM);
  },
  'open event streams': async () => (who) => send(who, 'GET /notes', undefined, STREAM),
  outcomes: async () => (who) => send(who, 'POST /rests', { seconds: 100 }, { prefer: 'wait=30' }),
  'slow requests': async () => (who) => send(who, 'GET /slow'),
};

/** Uses each way once as a modest caller. */
async function visit(who: string) {
  const written = await send(who, 'POST /notes', {});
  const read = await send(who, `GET /notes?after=${written.body.after}`);
  const stream = await send(who, 'GET /notes', undefined, STREAM);
  const outcome = await send(who, 'POST /rests', {}, { prefer: 'wait=5' });
  stream.rest?.destroy();
  return [written, read, stream, outcome].map(({ status, ms }) => ({ status, isQuick: ms < 2_000 }));
}

const cases = Object.keys(ways).flatMap((way) => [
  [way, 'one caller', 'ada@north', () => 'eve@south'] as const,
  [way, 'one caller', 'sam@south', () => 'eve@south'] as const,
  [way, 'many callers of a tenant', 'ada@north', (at: number) => `eve${at}@south`] as const,
]);

test.each(cases)('%s of %s fail no request of %s', async (way, _, victim, greedy) => {
  const wait = await ways[way]!();
  for (let at = 0; at < 1.5 * LIMIT; at += 1) {
    void wait(greedy(at));
    if (at % 10 === 0) await bed.clock.sleep(way.includes('never') ? 30 : 1);
  }
  await bed.clock.sleep(200);
  expect(await visit(victim)).toEqual(Array(4).fill({ status: 200, isQuick: true }));
});

test.each(['reads whose write never comes', 'outcomes'])(
  '%s hold no place, and cost the service little',
  async (way) => {
    const wait = await ways[way]!();
    for (let at = 0; at < 100; at += 1) {
      void wait('eve@south');
      await bed.clock.sleep(7);
    }
    await bed.clock.sleep(150);
    const before = asked;
    await bed.clock.sleep(1_000);
    expect(asked - before).toBeLessThanOrEqual(64);
    expect(await door.readinessDetails!()).toMatchObject({ load: { inFlight: 0 } });
  },
);

test.each(['reads whose write never comes', 'outcomes'])(
  '%s delay no read of the same caller, and cost no outcome',
  async (way) => {
    const wait = await ways[way]!();
    for (let at = 0; at < 150; at += 1) {
      void wait('eve@south');
      await bed.clock.sleep(7);
    }
    const { after } = (await send('eve@south', 'POST /notes', {})).body;
    const { status, ms } = await send('eve@south', `GET /notes?after=${after}`);
    expect([status, Math.floor(ms / 100)]).toEqual([200, 0]);
    expect((await send('eve@south', 'POST /rests', {}, { prefer: 'wait=2' })).status).toBe(200);
  },
);

test('a read that waits at the gateway gets a late write, and `view-behind` after the patience of its view', async () => {
  const line = await neverWritten('eve@south');
  const behind = await send('eve@south', line);
  expect([behind.status, behind.body.code, Math.round(behind.ms / 100)]).toEqual([503, 'view-behind', 20]);
  const late = send('eve@south', line.replace('.9.', '.2.'));
  await bed.clock.sleep(800);
  await send('eve@south', 'POST /notes', { noteId: 'n', seconds: 2 });
  expect(await late).toMatchObject({ status: 200, body: { items: [{ seconds: 2 }] } });
  expect((await late).ms).toBeLessThan(1_300);
});

test('a caller who is alone may have all waits, and each gets its outcome', async () => {
  const waits = [];
  for (let at = 0; at < LIMIT; at += 1) {
    waits.push(send('eve@south', 'POST /rests', { seconds: 3 }, { prefer: 'wait=10' }));
    await bed.clock.sleep(1);
  }
  expect(new Set((await Promise.all(waits)).map(({ body }) => body.outcome))).toEqual(new Set(['confirmed']));
});
