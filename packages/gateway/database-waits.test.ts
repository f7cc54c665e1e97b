import { afterEach, expect, test } from '@jest/globals';
import { readConfig } from '@tradewind/chassis/config.ts';
import { keyed, RoutesBed } from '@tradewind/core/routes/conformance/bed.ts';
import declaration from '@tradewind/core/routes/conformance/inn.ts';
import { storeErrors, type EventStore } from '@tradewind/event-store/port.ts';
import { z } from 'zod';
import { expectLedgerToHold } from '../../test/harness/endings.ts';
import { admissionConfig, databaseWaitOf } from './config.ts';
import type { GatewaySettings } from './service.ts';

/** `unanswered` commits, and then loses the answer. `slow` answers pings, but no other call. `promoted` is `silent` until its last 10 s, and then `slow`. */
type Outage = 'refused' | 'silent' | 'unanswered' | 'slow' | 'promoted';

let bed: RoutesBed;
let outage: { kind: Outage; until: number };

async function open(kind: Outage, seconds: number, settings: Partial<GatewaySettings> = {}): Promise<void> {
  bed = new RoutesBed();
  bed.settings = { databaseWaitMs: 35_000, ...settings };
  outage = { kind, until: 0 };
  await bed.open(declaration, ({ store }) => ({ store: store && faulty(store) }));
  await bed.send('POST /rooms', { body: room(100) });
  bed.forwarded.length = 0;
  outage.until = bed.clock.now() + 1_000 * seconds;
}

function faulty<Store extends EventStore>(store: Store): Store {
  const wrap =
    (name: 'append' | 'load' | 'ping') =>
    async (...all: unknown[]) => {
      const call = () => (store[name] as (...given: unknown[]) => Promise<never>)(...all);
      const leftMs = outage.until - bed.clock.now();
      const kind = outage.kind === 'promoted' && leftMs <= 10_000 ? 'slow' : outage.kind;
      if (leftMs <= 0 || (kind === 'slow' && name === 'ping') || (kind === 'unanswered' && name === 'load'))
        return call();
      if (kind === 'unanswered') await call();
      else if (kind !== 'refused') await bed.clock.sleep(leftMs);
      throw storeErrors.error('store-unavailable');
    };
  return { ...store, append: wrap('append'), load: wrap('load'), ping: wrap('ping') };
}

afterEach(async () => {
  outage.until = 0;
  await expectLedgerToHold(bed, ...bed.services).finally(() => bed.stop());
});

const room = (number: number) => ({ room: { number, beds: 2 } });
const create = (number: number, headers: Record<string, string> = keyed(`k${number}`)) =>
  timed('POST /rooms', { body: room(number), headers });

async function timed(...request: Parameters<RoutesBed['send']>) {
  const begun = bed.clock.now();
  const { status } = await bed.send(...request);
  return { status, seconds: Math.floor((bed.clock.now() - begun) / 1_000) };
}

test.each([
  ['refused', 30],
  ['silent', 30],
  ['unanswered', 0],
] as const)('a write with a key outlasts 30 s of %s calls, and has one effect', async (kind, seconds) => {
  await open(kind, 30);
  const before = bed.happened('inn').length;
  expect(await create(101)).toEqual({ status: 201, seconds });
  expect(bed.happened('inn')).toHaveLength(2 * before);
});

test('a write that hangs from a failover on is repeated, although its service is ready again at its deadline', async () => {
  await open('promoted', 15);
  expect((await create(101)).status).toBe(201);
});

test('reads wait too, and those who come later are not sent before the database is back', async () => {
  await open('refused', 20);
  const first = timed('GET /rooms/100');
  await bed.clock.sleep(1_000);
  const later = await Promise.all(Array.from({ length: 50 }, () => timed('GET /rooms/100')));
  expect([await first, ...later]).toEqual([
    { status: 200, seconds: 20 },
    ...Array(50).fill({ status: 200, seconds: 19 }),
  ]);
  const sentTo = (prefix: string) => bed.forwarded.filter(({ path }) => path.startsWith(prefix)).length;
  expect(sentTo('/rooms')).toBe(52);
  expect(sentTo('/health')).toBeLessThanOrEqual(81);
});

test('a wait ends after its time, with the failure of the database', async () => {
  await open('refused', 60);
  const first = create(101);
  await bed.clock.sleep(1_000);
  expect(await Promise.all([first, create(102)])).toEqual(Array(2).fill({ status: 503, seconds: 35 }));
});

test.each([
  ['has no key', {}, {}],
  ['declines to wait', { ...keyed('k'), prefer: 'wait=0' }, {}],
  ['meets a gateway without waits', keyed('k'), { databaseWaitMs: 0 }],
])('a write that %s fails at once', async (_, headers, settings) => {
  await open('refused', 20, settings);
  expect(await create(101, headers)).toEqual({ status: 503, seconds: 0 });
});

test('a request that is slow while its database answers is not repeated', async () => {
  await open('slow', 20);
  expect(await timed('GET /rooms/100')).toEqual({ status: 504, seconds: 10 });
});

test('waiting requests are bounded, and leave the slots in flight to others', async () => {
  await open('refused', 20, { maxInFlight: 1, maxWaiting: 3 });
  const answers = [];
  for (let number = 1; number <= 4; number += 1, await bed.clock.sleep(1_000)) answers.push(create(number));
  const passedOn = await bed.send('POST /rooms', { body: { room: 'no room' } });
  expect(passedOn.status).toBe(400);
  expect((await Promise.all(answers)).map(({ status }) => status)).toEqual([201, 201, 201, 503]);
});

test.each([
  [{}, 35_000],
  [{ DEADLINE_MS: '10000' }, 0],
  [{ DATABASE_WAIT_MS: '0' }, 0],
  [{ DEADLINE_MS: '2000', DATABASE_WAIT_MS: '50000' }, 50_000],
] as const)('with %j, a request waits for %i ms', async (env, ms) => {
  await open('refused', 0);
  expect(databaseWaitOf(readConfig(z.object(admissionConfig), env), env)).toBe(ms);
});
