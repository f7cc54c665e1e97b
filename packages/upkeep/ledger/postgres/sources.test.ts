import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { createService } from '@tradewind/core/services/runtime/create-service.ts';
import { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { viewStore } from '@tradewind/core/views/store/declared-port.ts';
import { openPostgresViewStore } from '@tradewind/core/views/store/postgres/store.ts';
import { openPostgresEventStore } from '@tradewind/event-store/postgres/store.ts';
import { openPostgresParkingLot } from '@tradewind/log/parking/postgres/lot.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { connectTo, testDatabase } from '../../../../test/harness/database.ts';
import { check, type CheckOptions } from '../check.ts';
import { broken, lineOf } from '../conformance/inn-test-bed.ts';
import { inn, onlyConfirmedHold } from '../conformance/inn.ts';
import { checkWithState, verdictOf } from '../conformance/same-verdict.ts';
import { memorySources } from '../memory/sources.ts';
import { postgresSources } from './sources.ts';

const system = inn(onlyConfirmedHold);
const memory = new SystemMemory();
const urls = new Map<string, string>();
const reader = `reader_${random.id().replaceAll(/\W/g, '').toLowerCase()}`;
const closing: (() => Promise<unknown> | undefined)[] = [];

/** Starts a service on a database of its own, with brokers in memory. */
async function start(declared: DeclaredService) {
  const { name } = declared;
  const { url, drop } = await testDatabase();
  urls.set(name, url);
  const runtime = { clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() };
  const ports = memory.portsOf(declared, runtime);
  const store =
    ports.store && (await openPostgresEventStore({ url, topic: topicOf(name), name, clock, wakeup: memory.wakeup }));
  const lot = ports.lot && (await openPostgresParkingLot({ url }));
  const views = name === 'desk' ? await openPostgresViewStore({ url }) : undefined;
  const service = createService(declared, { ...ports, store, lot, adapters: new Map([[viewStore, views]]) }, runtime);
  await service.start();
  closing.push(
    drop,
    () => Promise.all([store, lot, views, ports.log, ports.tasks].map(async (each) => each?.close())),
    () => service.stop(),
  );
  return createServiceHandler(service, runtime);
}

async function execute(database: string, statement: string): Promise<void> {
  const client = await connectTo(urls.get(database));
  await client.query(statement).finally(() => client.end());
}

/** Runs the check as a database user with the rights that compose and the charts give the ledger. */
function checkAsReader(options: Partial<CheckOptions> = {}) {
  const url = (name: string) => Object.assign(new URL(urls.get(name)!), { username: reader, password: reader }).href;
  return check(system, postgresSources(system, url, memorySources(system, memory, clock)), {
    now: clock.now(),
    ...options,
  });
}

beforeAll(async () => {
  const handlers = await Promise.all(system.services.map(start));
  await execute(
    'desk',
    `create role ${reader} login password '${reader}'; grant pg_read_all_data to ${reader}; alter role ${reader} set default_transaction_read_only = on`,
  );
  closing.push(() => execute('desk', `drop role ${reader}`));
  const book = handlers[system.services.findIndex(({ name }) => name === 'bookings')]!;
  for (const [bookingId, roomId] of [
    ['ada', 'r1'],
    ['poor-cy', 'r2'],
    ['bo', 'haunted'],
  ] as const) {
    const headers = { 'x-caller': 'operator:olga', 'idempotency-key': bookingId, 'content-type': 'application/json' };
    await book({
      method: 'POST',
      path: '/bookings',
      headers,
      body: Buffer.from(JSON.stringify({ bookingId, roomId })),
    });
  }
}, 60_000);
afterAll(async () => {
  for (const close of closing.toReversed()) await close();
});

test('a user who only reads can check a running system, and finds what is changed in its tables', async () => {
  const isAtRest = ({ invariants, parkedRecords }: Awaited<ReturnType<typeof check>>) =>
    parkedRecords.length > 0 && invariants.reduce((sum, { inFlight }) => sum + inFlight, 0) === 1;
  let result = await checkAsReader();
  while (result.holds && !isAtRest(result)) result = await clock.sleep(100).then(() => checkAsReader());
  expect(broken(result)).toEqual({});
  expect(result.parkedRecords).toEqual([{ group: 'desk.view.latest.v1', keys: 1, records: 1 }]);
  expect(lineOf(result, 'views-equal-their-fold')).toMatchObject({ judged: 2, inFlight: 1 });
  for (const name of ['acknowledged-writes-exist', 'every-saga-ends', 'only-confirmed-bookings-hold-rooms'])
    expect(lineOf(result, name)).toMatchObject({ judged: 3 });

  await execute('desk', `delete from views.rows where key = 'ada'`);
  await execute(
    'bookings',
    `delete from events where stream = 'booking-ada' or (stream = 'booking-bo' and version > 1)`,
  );
  expect(broken(await checkAsReader())).toMatchObject({
    'acknowledged-writes-exist': expect.stringMatching(/^booking-ada/),
    'every-saga-ends': expect.stringMatching(/^booking-bo: is stranded/),
    'views-equal-their-fold': expect.stringMatching(/^desk.latest ada/),
    'only-confirmed-bookings-hold-rooms': expect.stringMatching(/^ada/),
  });
}, 60_000);

test('a continued check finds an event that is committed below one that was read, and notices a restored table', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-state-'));
  closing.push(async () => rmSync(folder, { recursive: true }));
  const goOn = (options?: Partial<CheckOptions>) => checkWithState(path.join(folder, 'state'), checkAsReader, options);
  const copyEvent = (stream: string) => `
    insert into events (stream, version, envelope) select '${stream}', 2, envelope from events order by position limit 1`;
  await goOn();
  const slow = await connectTo(urls.get('billing'));
  await slow.query(`begin; ${copyEvent('slow')}`);
  await execute('billing', copyEvent('quick'));
  const gaps = async () => {
    const result = await goOn();
    return [result.reading?.kind, ...lineOf(result, 'streams-gap-free')!.breaches.first.map(({ subject }) => subject)];
  };
  expect(await gaps()).toEqual(['continued', 'quick']);
  await slow.query('commit').finally(() => slow.end());
  expect(await gaps()).toEqual(['continued', 'quick', 'slow']);
  const ofStreams = async (run: typeof goOn) =>
    (await verdictOf(run)).found.breaches.filter((each) => each.includes('gap-free'));
  expect(await ofStreams(goOn)).toEqual(await ofStreams(checkAsReader));

  await execute('desk', 'truncate views.terms');
  expect((await goOn()).reading).toEqual({ kind: 'full', why: expect.stringContaining('the database desk') });
}, 60_000);
