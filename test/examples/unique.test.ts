import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { SharedCommits } from '@tradewind/core/commands/runtime/shared-commits/shared-commits.ts';
import { privacyErrors } from '@tradewind/core/privacy/errors.ts';
import { memoryKeyStore } from '@tradewind/core/privacy/keys/memory/store.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { assembleSystem } from '@tradewind/core/systems/system.ts';
import { ruleIdOf } from '@tradewind/core/unique/rule.ts';
import { DurableState } from '@tradewind/event-store/memory/durable.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import { recoverDatabases } from '@tradewind/upkeep/recovery/databases.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { aggregate, contract, id, personal, post, service, system, z } from 'tradewind';
import customers from '../../examples/tickets/customers.ts';
import { ending } from '../harness/endings.ts';
import { SystemTestBed, type Replica } from '../harness/system-test-bed.ts';
import pages, { pagesWith } from '../systems/forum/pages.ts';
import users from '../systems/forum/users.ts';

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

const send = async (to: Replica, path: string, body: object) =>
  (await bed.request(to, `POST ${path}`, { body })).status;
const setEmail = (to: Replica, userId: string, email: string) => send(to, `/users/${userId}/email`, { email });
const place = (to: Replica, pageId: string, slug: string | null, folder = '') =>
  send(to, '/pages', { pageId, slug, folder });
const erase = (to: Replica, subject: string) => send(to, `/personal-data/${to.service.name}/erasures`, { subject });
const levelsOf = (name: string) => bed.memory.of(name).store.levels;
const claimsOf = (name: string) => [...levelsOf(name).values()].filter((each) => each.name.startsWith('unique:value:'));
const holdersIn = (name: string) =>
  claimsOf(name)
    .flatMap(({ data }) => (data as { streams: string[] }).streams)
    .sort();

/** Returns the ledger's breaches, and what it counts as in flight. */
async function askLedger(declared: DeclaredService): Promise<string[]> {
  await bed.clock.sleep(2_000);
  const whole = assembleSystem(
    system('forum', { platformRole: 'platform', services: [declared], tenants: declared.tenants }),
    [declared],
  );
  const { invariants } = await check(whole, memorySources(whole, bed.memory, bed.clock), { now: Infinity });
  return invariants.flatMap(({ breaches, inFlight, of }) => [
    ...breaches.first.map(({ subject, detail }) => `${subject} ${detail}`),
    ...(inFlight > 0 ? [`${inFlight} ${of} in flight`] : []),
  ]);
}

/** Empties a service's store, and recovers it. @returns the subjects of the reported losses */
async function recoverFromLog(declared: DeclaredService) {
  Object.assign(bed.memory.of(declared.name).store, new DurableState());
  const runtime = { clock: bed.clock, random: bed.random, logger: pino({ enabled: false }), metrics: new Registry() };
  const portsOf = () => bed.memory.portsOf(declared, runtime, {});
  const { losses } = await recoverDatabases({ system: { services: [declared] }, runtime, portsOf });
  return losses.map(({ subject }) => subject);
}

describe('a unique value', () => {
  test('is refused to a second user as the manual says, and is free once the first has another', async () => {
    const read = (file: string) => readFileSync(new URL(file, import.meta.url), 'utf8');
    const manual = read('../../docs/build/unique.md');
    expect(manual).toContain(read('../systems/forum/users.ts'));
    const own = await bed.start(users);
    expect(await setEmail(own, 'ada', 'ada@example.com')).toBe(200);
    const { body } = await bed.request(own, 'POST /users/bob/email', { body: { email: 'ADA@example.com' } });
    expect(body).toMatchObject(JSON.parse(/```json\n(.*?)```/s.exec(manual)![1]!));
    expect(await setEmail(own, 'ada', 'Ada@example.com')).toBe(200);
    expect(await setEmail(own, 'ada', 'lovelace@example.com')).toBe(200);
    expect(holdersIn('users')).toEqual(['user-ada']);
    expect(await setEmail(own, 'bob', 'ADA@example.com')).toBe(200);
    expect(await askLedger(users)).toEqual([]);
  });

  test('belongs to one customer of each tenant, and a refused customer is not locked out', async () => {
    const own = await bed.start(customers);
    const signUp = async (who: string, email: string) =>
      (await bed.request(own, 'POST /customers', { caller: `customer:${who}`, key: email, body: { name: 'A', email } }))
        .status;
    expect(await signUp('ada;tenant=north', 'a@example.com')).toBe(200);
    expect(await signUp('bob;tenant=south', 'a@example.com')).toBe(200);
    expect(await signUp('bob;tenant=north', 'a@example.com')).toBe(409);
    expect(await signUp('bob;tenant=north', 'b@example.com')).toBe(200);
    expect(await askLedger(customers)).toEqual([]);
  });

  test('goes to exactly one of those who race for it over two processes', async () => {
    const both = [await bed.start(users), await bed.start(users)];
    const race = Array.from({ length: 30 }, (_, n) => setEmail(both[n % 2]!, `u${n}`, `${n % 3}@example.com`));
    expect((await Promise.all(race)).filter((status) => status !== 409)).toEqual([200, 200, 200]);
    expect(await askLedger(users)).toEqual([]);
  });

  test.each([
    [['a', 'b'], ['a', 'b'], 409],
    [['', 'b'], ['', 'b'], 409],
    [['a', 'é'.repeat(5_000)], ['a', 'é'.repeat(5_000)], 409],
    [['a', 'b'], ['c', 'b'], 200],
    [['a,b', 'c'], ['a', 'b,c'], 200],
    [['a', null], ['a', null], 200],
    [['', ''], ['', ''], 200],
  ] as const)('can be a pair of fields (%#)', async (first, second, status) => {
    const own = await bed.start(pages);
    expect([await place(own, 'p1', first[1], first[0]), await place(own, 'p2', second[1], second[0])]).toEqual([
      200,
      status,
    ]);
  });

  test('is not reserved by a command that another field refuses', async () => {
    const own = await bed.start(pagesWith({ folder: (page) => page.folder, slug: (page) => page.slug }));
    expect([
      await place(own, 'p1', 'a', 'x'),
      await place(own, 'p2', 'a', 'y'),
      await place(own, 'p3', 'x', 'y'),
    ]).toEqual([200, 409, 200]);
  });

  test('is claimed in the commit of a webhook', async () => {
    const own = await bed.start(pages);
    await send(own, '/webhooks/imported', { pageId: 'p1', slug: 'a' });
    expect(await place(own, 'p2', 'a')).toBe(409);
    expect(await send(own, '/webhooks/imported', { pageId: 'p3', slug: 'a' })).toBe(409);
  });

  test.each([false, true])("rejects a saga's step, and passes between steps (shared commits: %s)", async (shares) => {
    const outcomes = new Set<string>();
    const sharedCommits = new SharedCommits(bed.clock, { ended: (outcome) => outcomes.add(outcome) });
    const own = await bed.start(pages, { ports: () => (shares ? { sharedCommits } : {}) });
    const run = async (runId: string, ...places: string[]) => {
      const [first, next] = places.map((each) => ({ pageId: each.slice(0, 2), slug: each.slice(3) }));
      await send(own, '/placings', { runId, first, next });
      return ending(bed, own, `/placings/${runId}`);
    };
    const detail = expect.stringContaining('value-taken: Another page has this slug.');
    expect(await run('same', 'p1 a', 'p2 a')).toMatchObject({ outcome: 'cancelled', detail });
    expect(await run('passed', 'p1 b', 'p2 a')).toMatchObject({ outcome: 'confirmed' });
    expect(await run('twice', 'p3 c', 'p3 d')).toMatchObject({ outcome: 'confirmed' });
    expect(holdersIn('pages')).toEqual(['page-p1', 'page-p2', 'page-p3']);
    expect([...outcomes]).toEqual(shares ? ['committed'] : []);
    expect(await askLedger(pages)).toEqual([]);
  });
});

describe('a personal value', () => {
  test('loses its claim with the erasure, and is free in every process', async () => {
    const [one, other] = [await bed.start(users), await bed.start(users)];
    for (const name of ['ada', 'bob']) await setEmail(other, name, `${name}@example.com`);
    for (const name of ['ada', 'bob']) await erase(one, name);
    await one.stop();
    await bed.clock.sleep(1_000);
    expect(holdersIn('users')).toEqual([]);
    expect(await setEmail(other, 'cy', 'ada@example.com')).toBe(200);
    expect(await askLedger(users)).toEqual([]);
  });

  test("is free after the erasure of a person who is not the aggregate, and the aggregate's other values stay", async () => {
    const data = z.object({
      cardId: id,
      ownerId: id,
      number: z.int(),
      name: personal(z.string(), { subject: 'ownerId' }),
    });
    const cards = contract('cards', { commands: { Issue: data }, events: { Issued: data } });
    const card = aggregate(cards, 'card', {
      id: 'cardId',
      initial: { initials: '', number: 0 },
      unique: { initials: (state) => state.initials, number: (state) => state.number },
      decide: { Issue: cards.Issued },
      evolve: { Issued: (_, { name, number }) => ({ initials: name.slice(0, 3).toUpperCase(), number }) },
    });
    const declared = service(cards, [card, post('/cards', cards.Issue)]);
    const own = await bed.start(declared);
    const issue = (ownerId: string, name: string, number: number) =>
      send(own, '/cards', { cardId: `of-${ownerId}`, ownerId, name, number });
    await Promise.all([issue('a', 'Ada', 0), issue('b', 'Bob', 1)]);
    for (const subject of ['a', 'b']) await erase(own, subject);
    expect([await issue('c', 'Ada', 0), await issue('c', 'Ada', 2), await issue('d', 'Bob', 3)]).toEqual([
      409, 200, 200,
    ]);
    // Sagas in flight go on with the placeholder.
    for (const [at, ownerId] of ['a', 'b', 'e', 'f'].entries())
      expect(await issue(ownerId, '[erased]', 10 + at)).toBe(200);
    expect(await askLedger(declared)).toEqual([]);
  });

  test('has a digest that depends on a secret which only the key store has', async () => {
    const digests = [];
    for (const secret of ['A'.repeat(43), 'B'.repeat(43), 'A'.repeat(43)]) {
      await bed.stop();
      bed = new SystemTestBed();
      await bed.memory.keys.add([{ subject: 'tradewind:unique', secret }]);
      await setEmail(await bed.start(users), 'ada', 'ada@example.com');
      expect(JSON.stringify([[...levelsOf('users')], bed.stored('users')])).not.toMatch(`ada@`);
      expect(JSON.stringify([...levelsOf('users')])).not.toContain(secret);
      digests.push(claimsOf('users')[0]?.name);
    }
    expect(digests[1]).not.toBe(digests[0]);
    expect(digests[2]).toBe(digests[0]);
  });

  test('is given to nobody while the secret is missing, and the secret cannot be erased', async () => {
    const own = await bed.start(users);
    await setEmail(own, 'ada', 'ada@example.com');
    expect(await erase(own, 'tradewind:unique')).toBe(422);
    const keyless = await bed.start(users, { ports: () => ({ keys: memoryKeyStore() }) });
    expect(await setEmail(keyless, 'bob', 'ada@example.com')).toBe(503);
    expect(await askLedger(users)).toEqual([]);
  });
});

describe('a rule over stored data', () => {
  const duplicate = 'page-p1 and page-p2 have the same slug, which is to be unique: change it for all but one';
  const exact = pagesWith({ slug: (page) => page.slug });
  const caseless = pagesWith({ slug: (page) => page.slug?.toLowerCase() });

  test('names the duplicates at each start and in the ledger, which go on working until one gives way', async () => {
    const old = await bed.start(pagesWith());
    for (let n = 1; n <= 1_100; n += 1) await place(old, `p${n}`, n < 3 ? 'a' : `s${n}`);
    expect([...levelsOf('pages').keys()].filter((name) => name.includes('unique'))).toEqual([]);
    expect(await askLedger(exact)).toEqual(['page-p2 has the same slug as page-p1', '1100 aggregates in flight']);
    const own = await bed.start(exact);
    expect([
      await place(own, 'new', 'a'),
      await place(own, 'new', 's1100'),
      await place(own, 'p2', 'a', 'moved'),
    ]).toEqual([409, 409, 200]);
    await bed.start(exact);
    expect(bed.warnings.filter((each) => each.includes('unique'))).toEqual([duplicate, duplicate]);
    expect([await place(own, 'p1', 'b'), await place(own, 'new', 'a')]).toEqual([200, 409]);
    expect(await askLedger(exact)).toEqual([]);
  });

  test('follows what an old process writes, also through a rollback and a second rollout', async () => {
    const [old, first] = [await bed.start(pagesWith()), await bed.start(exact)];
    await place(first, 'p1', 'a');
    await place(old, 'p1', 'b');
    await place(old, 'p3', 'c');
    expect(await place(first, 'p2', 'a')).toBe(200);
    await bed.clock.sleep(1_000);
    expect([await place(first, 'new', 'b'), await place(first, 'new', 'c')]).toEqual([409, 409]);
    await place(old, 'p2', 'b');
    expect(await askLedger(exact)).toEqual(['page-p2 has the same slug as page-p1']);
    expect(bed.warnings).toContain(duplicate);
    await first.stop();
    await place(old, 'p2', 'd');
    await place(old, 'p3', null);
    const second = await bed.start(exact);
    expect([await place(second, 'new', 'd'), await place(second, 'new', 'c')]).toEqual([409, 200]);
    expect(await askLedger(exact)).toEqual([]);
  });

  test('reads more than a page of events after a long rollback, before it gives a value away', async () => {
    const first = await bed.start(exact);
    await place(first, 'p0', 's0');
    await bed.clock.sleep(1_000);
    await first.stop();
    const old = await bed.start(pagesWith());
    for (let n = 1; n <= 1_100; n += 1) await place(old, `p${n}`, `s${n}`);
    const second = await bed.start(exact);
    expect([await place(second, 'new', 's1100'), await place(second, 'new', 's1101')]).toEqual([409, 200]);
    expect(await askLedger(exact)).toEqual([]);
  });

  test('gives no value away while it cannot read what an old process writes', async () => {
    let isCut = false;
    const own = await bed.start(exact, {
      ports: ({ store }) => ({
        store: store && {
          ...store,
          readAll: (...page) => (isCut ? Promise.reject(new Error('cut')) : store.readAll(...page)),
        },
      }),
    });
    isCut = true;
    await place(await bed.start(pagesWith()), 'p1', 'a');
    await bed.clock.sleep(5_001);
    expect(await place(own, 'p2', 'a')).toBe(500);
    isCut = false;
    expect(await place(own, 'p2', 'a')).toBe(409);
    expect(await askLedger(exact)).toEqual([]);
  });

  test('can be changed and changed back, and each process keeps its own meanwhile', async () => {
    const old = await bed.start(exact);
    await place(old, 'p1', 'Ab');
    const changed = await bed.start(caseless);
    expect([await place(changed, 'new', 'AB'), await place(old, 'new', 'Ab')]).toEqual([409, 409]);
    // Where both rules give the same value, the commit itself decides.
    expect([await place(old, 'p2', 'c'), await place(changed, 'new', 'c')]).toEqual([200, 409]);
    await old.stop();
    await place(changed, 'p3', 'De');
    expect(await askLedger(caseless)).toEqual([]);
    await changed.stop();
    const back = await bed.start(exact);
    expect([await place(back, 'new', 'De'), await place(back, 'new', 'Ab'), await place(back, 'new', 'ab')]).toEqual([
      409, 409, 200,
    ]);
    expect(await askLedger(exact)).toEqual([]);
  });

  test('names a state on which it throws, protects the others, and lets a command mend that state', async () => {
    const old = await bed.start(pagesWith());
    await Promise.all([place(old, 'p1', null), place(old, 'p2', 'a')]);
    const careless = pagesWith({ slug: (page) => page.slug!.trim() });
    const own = await bed.start(careless);
    expect(bed.logged.join()).toMatch(
      /unique\.slug of the aggregate page has failed.*values of page-p1 cannot be computed/,
    );
    expect(await askLedger(careless)).toEqual(['1 aggregates in flight']);
    expect([await place(own, 'p3', null), await place(own, 'p1', 'a'), await place(own, 'p1', 'b')]).toEqual([
      500, 409, 200,
    ]);
    expect(await askLedger(careless)).toEqual([]);
  });

  test('gets its claims back in a recovery, which reports a value that two aggregates have', async () => {
    const own = await bed.start(users);
    await setEmail(own, 'ada', 'a@example.com');
    await setEmail(own, 'bob', 'b@example.com');
    for (const { name } of claimsOf('users')) levelsOf('users').delete(name);
    await setEmail(own, 'cy', 'a@example.com');
    const twice = 'user-cy has the same email as user-ada';
    expect(await askLedger(users)).toEqual([
      'user-ada has not claimed its email',
      'user-bob has not claimed its email',
      twice,
    ]);
    await own.stop();
    expect(await recoverFromLog(users)).toEqual(['user-ada user-cy']);
    expect(holdersIn('users')).toEqual(['user-ada', 'user-bob', 'user-cy']);
    expect(await askLedger(users)).toEqual([expect.stringContaining('has the same email')]);
  });
});

describe('a version', () => {
  const using = (helper: (slug: string) => string, version: number) =>
    pagesWith({ slug: { value: (page) => helper(page.slug ?? ''), version } });

  test('makes a changed helper count for stored values, also through a rollback', async () => {
    const [exact, caseless] = [using(String, 1), using((slug) => slug.toLowerCase(), 2)];
    const old = await bed.start(exact);
    await place(old, 'p1', 'Ab');
    const changed = await bed.start(caseless);
    expect(await place(changed, 'new', 'AB')).toBe(409);
    expect([await place(old, 'p2', 'c'), await place(changed, 'new', 'c')]).toEqual([200, 409]);
    await old.stop();
    await place(changed, 'p3', 'De');
    expect(await askLedger(caseless)).toEqual([]);
    await changed.stop();
    const back = await bed.start(exact);
    expect([await place(back, 'new', 'De'), await place(back, 'new', 'de')]).toEqual([409, 200]);
    expect(await askLedger(exact)).toEqual([]);
  });

  test.each([String, { value: String }, { value: String, version: 1, acrossTenants: false }])(
    'leaves a rule with default options the id that release 0.5.0 has stored (%#)',
    (slug) => expect(ruleIdOf({ name: 'page', unique: { slug }, evolve: { Placed: Object } })).toBe('sygpDOLE'),
  );
});

describe('a value across tenants', () => {
  const data = z.object({ userId: id, nick: z.string(), name: personal(z.string(), { subject: 'userId' }) });
  const members = contract('members', { commands: { Join: data }, events: { Joined: data } });
  const release = (acrossTenants: boolean) => {
    const member = aggregate(members, 'member', {
      id: 'userId',
      initial: { name: '', nick: '' },
      unique: { name: { value: (state) => state.name, acrossTenants }, nick: (state) => state.nick },
      decide: { Join: members.Joined },
      evolve: { Joined: (_, { name, nick }) => ({ name, nick }) },
    });
    return service(members, [member, post('/members', members.Join)], { tenants: { first: 'west' } });
  };
  const [narrow, wide] = [release(false), release(true)];
  const as = (tenant = '') => ({ caller: `operator:olga;tenant=${tenant}` });
  const ask = (to: Replica, who: string, name: string, nick = '') => {
    const [tenant, userId] = who.split('/');
    return bed.request(to, 'POST /members', { ...as(tenant), body: { userId, name, nick } });
  };
  const join = async (...args: Parameters<typeof ask>) => (await ask(...args)).status;
  const eraseIn = (to: Replica, tenant: string, subject: string) =>
    bed.request(to, 'POST /personal-data/members/erasures', { ...as(tenant), body: { subject } });

  test("is refused in each tenant with the same answer, while the other entries stay each tenant's", async () => {
    const own = await bed.start(wide);
    await join(own, 'north/ada', 'Ada', 'a');
    const refused = await ask(own, 'north/bob', 'Ada');
    expect(refused.body).toMatchObject({ code: 'value-taken', errors: [{ pointer: '/body/name' }] });
    for (const who of ['south/ada', 'west/bob'])
      expect((await ask(own, who, 'Ada')).body).toEqual({ ...refused.body, instance: expect.any(String) });
    expect(JSON.stringify([refused, bed.logged])).not.toMatch(/north|\bada\b/);
    expect(await join(own, 'south/ada', 'Other', 'a')).toBe(200);
    expect([await join(own, 'north/ada', 'Ada', 'b'), await join(own, 'west/bob', 'Ada')]).toEqual([200, 409]);
    expect([await join(own, 'north/ada', 'Lady'), await join(own, 'west/bob', 'Ada')]).toEqual([200, 200]);
    expect(await askLedger(wide)).toEqual([]);
  });

  test('goes to exactly one of the tenants that race for it over two processes', async () => {
    const both = [await bed.start(wide), await bed.start(wide)];
    const race = Array.from({ length: 12 }, (_, n) => join(both[n % 2]!, `t${n}/ada`, `name ${n % 3}`));
    expect((await Promise.all(race)).filter((status) => status !== 409)).toEqual([200, 200, 200]);
  });

  test('does not name a holder that cannot be read', async () => {
    await join(await bed.start(wide), 'north/ada', 'Ada');
    const cut = (store: EventStore & Outbox): typeof store => ({
      ...store,
      load: async (wanted) => {
        if (wanted.some(({ stream }) => stream.includes('north')))
          throw privacyErrors.error('personal-key-unavailable', 'the key of north/ada is missing');
        return store.load(wanted);
      },
    });
    const own = await bed.start(wide, { ports: ({ store }) => ({ store: store && cut(store) }) });
    const { status, body } = await ask(own, 'south/bob', 'Ada');
    expect([status, JSON.stringify(body)]).toEqual([503, expect.not.stringContaining('north')]);
    expect((await bed.request(own, 'GET /dead-letters/members/command?id=any', as('south'))).status).toBe(403);
  });

  test('can be switched on over duplicates and off again, and holds in each tenant all the time', async () => {
    const old = await bed.start(narrow);
    for (const who of ['north/ada', 'south/ada']) await join(old, who, 'Ada');
    expect(await askLedger(wide)).toEqual(['2 aggregates in flight']);
    const own = await bed.start(wide);
    expect(await askLedger(wide)).toEqual(['member-south/ada has the same name as member-north/ada']);
    expect([await join(own, 'south/ada', 'Ada', 'still'), await join(own, 'west/cy', 'Ada')]).toEqual([200, 409]);
    expect([await join(old, 'north/b', 'Bob'), await join(own, 'north/c', 'Bob')]).toEqual([200, 409]);
    expect([await join(own, 'north/d', 'Di'), await join(old, 'north/e', 'Di')]).toEqual([200, 409]);
    await join(own, 'south/ada', 'Other');
    expect(await askLedger(wide)).toEqual([]);
    await own.stop();
    expect([await join(old, 'south/d', 'Di'), await join(old, 'north/d', 'Dee')]).toEqual([200, 200]);
    expect(await askLedger(narrow)).toEqual([]);
    const again = await bed.start(wide);
    expect([await join(again, 'west/d', 'Di'), await join(again, 'west/d', 'Dee')]).toEqual([409, 409]);
    expect(await askLedger(wide)).toEqual([]);
  });

  test('has duplicates that the ledger finds before the rollout, if no data is personal', async () => {
    const declare = (acrossTenants: boolean) =>
      pagesWith({ slug: { value: (page) => page.slug, acrossTenants } }, { tenants: true });
    const old = await bed.start(declare(false));
    for (const tenant of ['north', 'south'])
      await bed.request(old, 'POST /pages', { ...as(tenant), body: { pageId: 'p', slug: 'a' } });
    expect(await askLedger(declare(true))).toEqual([
      'page-south/p has the same slug as page-north/p',
      '2 aggregates in flight',
    ]);
  });

  test.each([wide, narrow])(
    'loses all its claims with an erasure, also once it is switched off (%#)',
    async (later) => {
      const first = await bed.start(wide);
      await join(first, 'north/ada', 'Ada');
      await join(first, 'south/bob', 'Bob');
      await first.stop();
      const own = await bed.start(later);
      await Promise.all([eraseIn(own, 'north', 'ada'), eraseIn(own, 'south', 'bob')]);
      expect([await askLedger(later), holdersIn('members')]).toEqual([[], []]);
      expect(await join(own, 'south/cy', 'Ada')).toBe(200);
    },
  );

  test('gets its claims back in a recovery, which reports a value that two tenants have', async () => {
    const old = await bed.start(narrow);
    for (const who of ['north/ada', 'south/ada']) await join(old, who, 'Ada');
    await bed.clock.sleep(2_000);
    await old.stop();
    expect(await recoverFromLog(wide)).toEqual(['member-north/ada member-south/ada']);
    expect(await askLedger(wide)).toEqual([expect.stringContaining('has the same name')]);
  });
});

describe('a mistake in the option', () => {
  test.each([
    [{ uniqe: { slug: String } }, 'did you mean unique?'],
    [{ uniqueBy: { slug: String } }, 'did you mean unique?'],
    [{ uniq: { slug: String } }, 'did you mean unique?'],
    [{ uniqueFields: { slug: String } }, 'did you mean unique?'],
    ...[['slug'], 'slug', String, { slug: true }, {}, null].map((unique) => [{ unique }, 'needs a function for each']),
    [{ unique: { 'a/b': String } }, '"a/b" cannot name a unique value'],
    [{ unique: { slug: { version: 2 } } }, 'needs a function for each'],
    [{ unique: { slug: null } }, 'needs a function for each'],
    [{ unique: { slug: { value: String, global: true } } }, 'has the option global'],
    [{ unique: { slug: { value: String, acrossTenants: 'yes' } } }, 'must be true or false'],
    ...[0, 1.5, '2', null].map((version) => [{ unique: { slug: { value: String, version } } }, 'a whole number']),
  ] as [object, string][])('stops the start (%#)', (option, text) => {
    const definition = { id: 'pageId' as never, initial: {}, decide: {}, evolve: {}, ...option };
    expect(() => aggregate(pages.contract, 'page', definition)).toThrow(text);
  });

  test('that returns an object stores nothing, and the log names it', async () => {
    // @ts-expect-error An object is no value.
    const own = await bed.start(pagesWith({ slug: (page) => page }));
    expect([await place(own, 'p1', 'home'), bed.stored('pages')]).toEqual([500, []]);
    expect(bed.logged.join()).toMatch(/unique\.slug of the aggregate page .* must return a text/);
  });
});
