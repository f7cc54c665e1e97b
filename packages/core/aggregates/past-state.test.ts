import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { describeAttribution } from '@tradewind/messages/principal.ts';
import { aggregate, contract, id, post, service, z } from 'tradewind';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import type { PastState } from './runtime/past-state.ts';

const entry = z.object({ listId: id, word: z.string() });
const lists = contract('lists', { commands: { Add: entry }, events: { Added: entry } });
const list = aggregate(lists, 'list', {
  id: 'listId',
  initial: new Set<string>(),
  decide: { Add: lists.Added },
  evolve: { Added: (words, { word }) => words.add(word) },
});

const bed = new SystemTestBed();
const WORDS = Array.from({ length: 22 }, (_, at) => `w${at + 1}`);
let replica: Replica;
let begun: number;

beforeAll(async () => {
  replica = await bed.start(
    service(lists, [
      list,
      post('/lists', lists.Add, { roles: ['operator', 'editor'], shared: true, takes: 'all', shows: 'all' }),
    ]),
  );
  begun = bed.clock.now();
  for (const word of WORDS) {
    await bed.clock.sleep(1_000);
    await bed.request(replica, 'POST /lists', { body: { listId: 'l1', word } });
  }
});
afterAll(() => bed.stop());

const ask = (at: string, caller?: string) =>
  bed.request(replica, `GET /aggregates/lists.list/l1?at=${encodeURIComponent(at)}`, caller ? { caller } : {});
const after = (ms: number) => new Date(begun + ms).toISOString();

test.each<[string, () => string, number]>([
  ['version 0', () => '0', 0],
  ['a version', () => '2', 2],
  ['a version still to come', () => '99', 22],
  ['a time before its first event', () => after(999), 0],
  ['the very time of an event', () => after(3_000), 3],
  ['a time in another zone', () => after(3_500 + 3_600_000).replace('Z', '+01:00'), 3],
])('an aggregate is shown at %s', async (_, at, version) => {
  const { body } = await ask(at());
  expect(body).toMatchObject({ version, latest: 22, state: WORDS.slice(0, version) });
  const last = WORDS.slice(0, version).map((word, place) => ({
    version: place + 1,
    type: 'Added',
    by: 'operator:olga',
    data: { word },
  }));
  expect(body.events).toMatchObject(last.slice(-20));
});

test("an event names its caller as before, and the caller's own roles beside that", async () => {
  for (const caller of ['customer:ada;roles=customer,editor,owner', 'operator:olga'])
    await bed.request(replica, 'POST /lists', { caller, body: { listId: 'l3', word: 'w' } });
  const { events } = (await bed.request(replica, 'GET /aggregates/lists.list/l3')).body as PastState;
  expect(events.map(({ by, roles }) => ({ by, roles }))).toEqual([
    { by: 'customer:ada', roles: ['editor', 'owner'] },
    { by: 'operator:olga' },
  ]);
  expect(events.map(describeAttribution)).toEqual(['customer:ada as editor, owner', 'operator:olga']);
});

test('a time without a zone, a customer and an unknown id are refused', async () => {
  expect((await ask('2026-01-31T09:00:00')).body).toMatchObject({ code: 'request-invalid' });
  expect((await ask('1', 'customer:ada')).status).toBe(403);
  expect((await bed.request(replica, 'GET /aggregates/lists.list/l2')).body).toMatchObject({
    code: 'aggregate-unknown',
  });
});
