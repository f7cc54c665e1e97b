import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { scopedText } from '@tradewind/messages/tenant.ts';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import * as fc from 'fast-check';
import {
  aggregate,
  contract,
  get,
  id,
  invariant,
  personal,
  post,
  saga,
  service,
  system,
  view,
  worker,
  z,
} from 'tradewind';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { assembleSystem } from '../systems/system.ts';

// The first tenant's names have no prefix, so its text `south/ada` must not pass for the `ada` of the tenant `south`.

const card = z.object({ cardId: id, login: z.string(), name: personal(z.string(), { subject: 'login' }) });
const desk = contract('desk', { commands: { Issue: card, Print: card }, events: { Issued: card, Printed: card } });
const cards = aggregate(desk, 'card', {
  id: 'cardId',
  initial: { name: '' },
  decide: { Issue: desk.Issued },
  evolve: { Issued: (_, { name }) => ({ name }) },
});
const print = worker(desk.Print, {
  limits: { each: { by: 'login', atOnce: 1 } },
  run: (data, { runtime }) => runtime.clock.sleep(5_000).then(() => desk.Printed(data)),
});
const printing = saga(desk, 'printing', { input: card, id: 'cardId' }).step(desk.Print, {
  done: desk.Printed,
  mayStay: true,
});
const list = view('list', { from: [desk], row: card, key: 'cardId', on: { Issued: (_, data) => data } });
const parts = [
  cards,
  print,
  post('/cards', desk.Issue),
  post('/prints', printing),
  get('/cards/{id}', cards),
  get('/list/{cardId}', list),
];
const tenants = { first: 'north' };
const declared = service(desk, parts, { tenants });

let bed: SystemTestBed;
let replica: Replica;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

const send = (tenant: string, line: string, body?: object) =>
  bed.request(replica, line, { caller: `operator:olga${tenant && `;tenant=${tenant}`}`, body });
const issue = (tenant: string, login: string, cardId = 'c1') =>
  send(tenant, 'POST /cards', { cardId, login, name: `of ${tenant}` });
const erase = (tenant: string, subject: string) => send(tenant, 'POST /personal-data/desk/erasures', { subject });
const poll = async (tenant: string, subject: string) =>
  (await send(tenant, `GET /personal-data/desk/events?subject=${encodeURIComponent(subject)}`)).body;

/** Returns the name on a card, as the aggregate and the view both show it. */
async function nameOf(tenant: string, cardId = 'c1') {
  await bed.clock.sleep(6_000);
  const { state } = (await send(tenant, `GET /cards/${cardId}`)).body;
  expect((await send(tenant, `GET /list/${cardId}`)).body).toMatchObject(state as Record<string, string>);
  return (state as { name: string }).name;
}

test('no two pairs of a tenant and a text have the same name', async () => {
  const pair = fc.tuple(
    fc.constantFrom(undefined, 'a', 'b'),
    fc.string({ unit: fc.constantFrom('a', 'b', '/'), maxLength: 3 }),
  );
  const differ = fc.property(pair, pair, (one, other) => {
    if (scopedText(...one) === scopedText(...other)) expect(one).toEqual(other);
  });
  await fc.assert(differ, { seed: 1, numRuns: 5_000 });
});

test('the first tenant neither sees nor erases the key of a person of another', async () => {
  replica = await bed.start(declared);
  await issue('south', 'ada');
  expect(await poll('north', 'south/ada')).toMatchObject({ key: 'none', found: [] });
  await erase('north', 'south/ada');
  expect(await nameOf('south')).toBe('of south');
});

test.each([
  ['north', 'south/ada', ['[erased]', 'of south']],
  ['south', 'ada', ['of north', '[erased]']],
])('people with such ids have their own keys: %s erases %s', async (tenant, subject, names) => {
  replica = await bed.start(declared);
  await issue('south', 'ada');
  await issue('north', 'south/ada');
  expect(await poll(tenant, subject)).toMatchObject({
    key: 'live',
    found: [{ personal: [{ value: `of ${tenant}` }] }],
  });
  await erase(tenant, subject);
  expect([await nameOf('north'), await nameOf('south')]).toEqual(names);
});

test('an id with a slash from before the tenants keeps its spelling, opens, and is erased by its tenant alone', async () => {
  replica = await bed.start(service(desk, parts));
  await issue('', 'users/42');
  expect(bed.stored('desk')[0]?.data).toMatchObject({ name: { subject: 'users/42' } });
  await bed.clock.sleep(2_000);
  await replica.stop();

  replica = await bed.start(declared);
  await issue('north', 'users/42', 'c2');
  expect((await erase('users', '42')).status).toBe(403);
  expect([await nameOf('north'), await nameOf('north', 'c2')]).toEqual(['of ', 'of north']);
  expect((await poll('north', 'users/42')).found).toHaveLength(2);
  await erase('north', 'users/42');
  expect([await nameOf('north'), await nameOf('north', 'c2')]).toEqual(['[erased]', '[erased]']);
});

test("such a text takes neither another tenant's limit, nor its key of an invariant", async () => {
  replica = await bed.start(declared);
  await send('north', 'POST /prints', { cardId: 'c1', login: 'south/ada', name: 'x' });
  await send('south', 'POST /prints', { cardId: 'c1', login: 'ada', name: 'x' });
  await bed.clock.sleep(8_000);
  expect(bed.happened('desk')).toEqual(['printed', 'printed']);

  const on = { Printed: (times: number) => times + 1 };
  const once = invariant('a login has one card', {
    from: [desk],
    key: 'login',
    initial: 0,
    on,
    holds: (times) => times === 1,
  });
  const whole = assembleSystem(
    system('desks', { platformRole: 'platform', services: [declared], tenants, invariants: [once] }),
    [declared],
  );
  const { invariants } = await check(whole, memorySources(whole, bed.memory, bed.clock), { now: Infinity });
  expect(invariants.flatMap(({ breaches }) => breaches.first)).toEqual([]);
});
