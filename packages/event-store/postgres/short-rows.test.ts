import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { raiseFence } from '@tradewind/chassis/postgres/fence.ts';
import { migrate as run } from '@tradewind/chassis/postgres/migrate.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import type { NewEvent } from '@tradewind/messages/envelope.ts';
import { selectAttribute } from '@tradewind/messages/stored-envelope.ts';
import * as fc from 'fast-check';
import { sql, testDatabase } from '../../../test/harness/database.ts';
import { newEvent, TOPIC } from '../conformance/harness.ts';
import { openPostgresEventStore } from './store.ts';

const PACKED = [
  ...['id', 'time', 'source', 'correlationid', 'causationid'],
  ...['traceparent', 'authtype', 'authid', 'keydigest'],
] as const;

const USUAL = newEvent(1, {
  id: '01a2e722-25f7-76b2-a21c-753e98abad6d',
  source: '/tradewind/rooms',
  correlationid: 'key',
  causationid: '01a2e722-25ed-76f2-95a5-e67b27f1ccaa',
  traceparent: '00-01a2e72225ed76f386df8dbcb2adbc5d-86df8dbcb2adbc5d-00',
  authtype: 'system',
});

const hex = (length: number) => fc.stringMatching(new RegExp(`^[0-9a-f]{${length}}$`));
/** The texts that fit the words of a short envelope, and those that nearly do. */
const text = fc.oneof(
  fc.uuid(),
  fc.uuid().map((id) => id.toUpperCase()),
  fc.tuple(fc.constantFrom('00', '01'), hex(32), hex(16), hex(2)).map((parts) => parts.join('-')),
  fc.string({ maxLength: 4 }).map((name) => `/tradewind/${name}`),
  fc.constantFrom('', ' ', '=', 'key', 'a b', 'ü\n"\\', `${USUAL.id}\n`),
  fc.string(),
);
const drawnEvent = fc
  .dictionary(
    fc.constantFrom(
      ...PACKED,
      'tenant',
      'partitionkey',
      'datacontenttype',
      'specversion',
      '_',
      'unknown',
      'constructor',
    ),
    text,
    { maxKeys: 6, noNullPrototype: true },
  )
  .chain((attributes) =>
    fc
      .record({ taken: fc.boolean(), count: fc.integer(), data: fc.jsonValue({ maxDepth: 2 }) }, { requiredKeys: [] })
      .map((more) => JSON.parse(JSON.stringify({ ...USUAL, ...attributes, ...more })) as NewEvent),
  );

let database: Awaited<ReturnType<typeof testDatabase>>;
beforeEach(async () => void (database = await testDatabase()));
afterEach(() => database.drop());

/** Appends events in a process of its own, and returns all events that this process then reads in their stream. */
async function appendAndLoad(events: NewEvent[]) {
  const store = await openPostgresEventStore({ url: database.url, topic: TOPIC, name: 'test', clock: systemClock });
  try {
    await store.continuity.identify();
    await store.append([{ stream: 'room-1', expected: 'any', events }]);
    return (await store.load([{ stream: 'room-1' }]))[0]?.events;
  } finally {
    await store.close();
  }
}

const inStream = (events: NewEvent[]) =>
  events.map((each, at) => ({ ...each, subject: 'room-1', streamversion: at + 1 }));

test('drawn events are read as they were written, with unknown attributes, and SQL finds the same attributes', async () => {
  const events = [USUAL, ...(await fc.sample(drawnEvent, { seed: 1, numRuns: 1_000 }))];
  expect(await appendAndLoad(events)).toEqual(inStream(events));
  const columns = PACKED.map((name) => `${selectAttribute(name)} as ${name}`);
  expect(
    await sql(database.url, `select ${columns.join()}, envelope -> 'data' as data from events order by version`),
  ).toEqual(
    events.map((event) => ({
      ...Object.fromEntries(PACKED.map((name) => [name, event[name] ?? null])),
      data: event.data,
    })),
  );
});

test('drawn commands wait in the outbox in their short form, and the relay gets them as they were written', async () => {
  const drawn = [USUAL, ...(await fc.sample(drawnEvent, { seed: 2, numRuns: 300 }))];
  const tasks = drawn.map((each) => ({ exchange: 'rooms', routingKey: 'hold', envelope: { ...each, subject: 'a' } }));
  const store = await openPostgresEventStore({ url: database.url, topic: TOPIC, name: 'test', clock: systemClock });
  try {
    await store.continuity.identify();
    await store.append([], { tasks });
    const rows = await store.scan('tasks', 0, tasks.length);
    expect(rows.map(({ envelope }) => Object.entries(envelope).sort())).toEqual(
      tasks.map(({ envelope }) => Object.entries(envelope).sort()),
    );
  } finally {
    await store.close();
  }
  const [first] = await sql<{ envelope: object }>(database.url, 'select envelope from outbox_tasks order by id');
  expect(Object.keys(first!.envelope).sort()).toEqual(['_', 'data', 'partitionkey', 'subject', 'type']);
});

test('events are whole while an earlier release may serve, and half as long behind the fence, where both are read', async () => {
  const [migrations, folder] = [new URL('migrations/', import.meta.url), mkdtempSync(path.join(tmpdir(), 'earlier-'))];
  for (const file of readdirSync(migrations).filter((name) => name < '017'))
    cpSync(new URL(file, migrations), path.join(folder, file));
  await run({ url: database.url, folder: pathToFileURL(folder), table: 'event_store_migrations' });
  rmSync(folder, { recursive: true });

  await appendAndLoad([USUAL]);
  await raiseFence(database.url);
  expect(await appendAndLoad([USUAL])).toEqual(inStream([USUAL, USUAL]));
  const [whole, short] = await sql<{ json: string }>(
    database.url,
    'select envelope::text as json from events order by version',
  );
  expect(JSON.parse(whole!.json)).toEqual(USUAL);
  // This is the stored format, which must never change.
  expect(JSON.parse(short!.json)).toEqual({
    type: 'test.happened.v1',
    partitionkey: 'key',
    data: { n: 1 },
    _: 'AaLnIiX3drKiHHU+mKutbQ 2026-01-01T00:00:00.000Z rooms = AaLnIiXtdvKVpeZ7J/HMqg AaLnIiXtdvOG3428sq28XYbfjbyyrbxdAA system',
  });
});
