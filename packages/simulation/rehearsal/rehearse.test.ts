import { expect, test } from '@jest/globals';
import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import type { Part } from '@tradewind/core/parts/part.ts';
import { post } from '@tradewind/core/routes/post.ts';
import { service } from '@tradewind/core/services/service.ts';
import { assembleSystem, system } from '@tradewind/core/systems/system.ts';
import { view } from '@tradewind/core/views/view.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { personal } from '@tradewind/messages/personal.ts';
import { z } from 'zod';
import { toSimulated } from '../simulated-system.ts';
import { readAccepted, type AcceptedDifference } from './accepted.ts';
import { rehearse, type RehearsalOptions } from './rehearse.ts';

const guest = z.object({ guestId: z.string(), name: personal(z.string(), { subject: 'guestId' }), nights: z.int() });
const guests = contract('guests', { commands: { Register: guest }, events: { Registered: guest } });

function innWith(fold: (data: z.infer<typeof guest>) => object, name = 'guest', views: Part<unknown, never>[] = []) {
  const part = aggregate(guests, name, {
    id: 'guestId',
    initial: {},
    decide: { Register: guests.Registered },
    evolve: { Registered: (_, data) => fold(data) },
  });
  const services = [service(guests, [part, ...views, post('/guests', guests.Register)])];
  return toSimulated(assembleSystem(system('inn', { services }), services), undefined);
}

/** Rehearses on one guest whose name is stored in clear, as before a field is marked, and on one whose name is sealed. */
async function findingsOf(next: ReturnType<typeof innWith>, old = innWith(({ name, nights }) => ({ name, nights }))) {
  const stored = Object.entries({ ada: 'Ada Lovelace', bob: { $sealed: 'c2VjcmV0' } }).map(([guestId, name]) => ({
    type: 'tradewind.guests.registered.v1',
    subject: `guest-${guestId}`,
    streamversion: 1,
    data: { guestId, name, nights: 2 },
  }));
  const store = { events: () => stored, timers: () => [] } as never;
  const options = { data: new Map([['guests', store]]), sagas: 1, now: 0, onProgress: () => undefined };
  return (await rehearse({ ...options, versions: { old, new: next } })).findings;
}

test('a difference shows no personal value, in clear or sealed', async () => {
  const findings = await findingsOf(innWith(({ name, nights }) => ({ name: `Dear ${name}`, nights })));
  expect(findings).toMatchObject([{ level: 'difference', what: 'name has another value', count: 2 }]);
  expect(findings[0]?.examples.map(({ detail }) => detail)).toEqual(Array(2).fill("'[erased]' → 'Dear [erased]'"));
});

test('an error of the new version is a difference, and shows no personal value either', async () => {
  const findings = await findingsOf(
    innWith(({ name }) => {
      throw new Error(`no room for ${name}`);
    }),
  );
  expect(findings).toMatchObject([{ level: 'difference', what: 'the new version throws', count: 2 }]);
  expect(findings[0]?.examples[0]).toEqual({
    id: 'guest-ada',
    detail: expect.stringMatching(/no room for \[erased\]$/),
  });
});

test('what both versions throw on does not pass as equal', async () => {
  const both = innWith(({ name }) => ({ family: name.split(' ')[1]!.trim() }));
  expect(await findingsOf(both, both)).toMatchObject([
    { level: 'difference', what: 'both versions throw, so they are not compared', count: 2 },
  ]);
});

test('an aggregate that is renamed without its former name has lost its data', async () => {
  expect(await findingsOf(innWith(({ name, nights }) => ({ name, nights }), 'visitor'))).toMatchObject([
    { level: 'difference', subject: 'the aggregate guests.guest', what: 'the new version does not have it', count: 2 },
  ]);
});

test('a field that a state gains or loses is a note', async () => {
  expect(await findingsOf(innWith(({ name }) => ({ name, isNew: true })))).toMatchObject([
    { level: 'note', what: 'the field nights is removed' },
    { level: 'note', what: 'the field isNew is added' },
  ]);
});

const stay = guest.omit({ name: true }).extend({ counted: z.int() });
const innWithView = (part: Part<unknown, never>) => innWith(() => ({}), 'guest', [part]);
const innThatAppends = (nightsOf: (guestId: string) => number) =>
  innWithView(
    view('stays', {
      from: [guests],
      row: stay,
      key: 'nights',
      appends: true,
      on: { Registered: (_, { guestId, nights }) => ({ guestId, nights, counted: nightsOf(guestId) }) },
    }),
  );

test('each entry of a view that appends is compared, and not only the last of its key', async () => {
  const next = innThatAppends((guestId) => (guestId === 'ada' ? 3 : 2));
  expect(
    await findingsOf(
      next,
      innThatAppends(() => 2),
    ),
  ).toMatchObject([
    { level: 'difference', what: 'counted has another value', count: 1, examples: [{ id: 'guests/guest-ada/1' }] },
  ]);
});

test('a view with a row for each event does not differ once it appends the same entries', async () => {
  const old = view('stays', {
    from: [guests],
    row: stay,
    key: (_, { stream, version }) => `${stream}:${version}`,
    by: ['nights'],
    on: { Registered: (_, { guestId, nights }) => ({ guestId, nights, counted: 2 }) },
  });
  expect(
    await findingsOf(
      innThatAppends(() => 2),
      innWithView(old),
    ),
  ).toEqual([]);
});

const words = (count: number) => 'lorem ipsum '.repeat(count);
const lines = (count: number) => Array.from({ length: count }, (_, at) => ({ text: words(9), price: at }));

test.each<[string, unknown, unknown, string]>([
  ['an item of a list', lines(30), lines(30).with(27, { text: words(9), price: 0 }), 'x[27].price: 27 → 0'],
  ['an entry of a map', new Map([['a', [1, 2]]]), new Map([['a', [1, 3]]]), "x['a'][1]: 2 → 3"],
  [
    'a long text',
    `${words(20)}14 days ${words(20)}`,
    `${words(20)}30 days ${words(20)}`,
    "…'m ipsum lorem ipsum 14 days lorem ipsum lo'… → …'m ipsum lorem ipsum 30 days lorem ipsum lo'…, from character 241",
  ],
  [
    'a longer list',
    [...Array(50).keys()],
    [...Array(50).keys()].toSpliced(40, 0, 7),
    '50 → 51 items, gains [ 7 ] at index 40',
  ],
  [
    'a shorter list of other items',
    lines(3),
    lines(3).slice(1).with(1, lines(9)[8]!),
    '3 → 2 items, x[0].price: 0 → 1',
  ],
  ['a set', new Set(Array(99).keys()), new Set([...Array(98).keys(), 'x']), "loses [ 98 ] and gains [ 'x' ]"],
  ['the keys of a map', new Map([['a', 1]]), new Map(), "loses [ 'a' ]"],
  ['a type', 2, '2', "2 → '2'"],
])('a difference in %s shows the part that differs', async (_, before, after, shown) => {
  const [finding] = await findingsOf(
    innWith(() => ({ x: after })),
    innWith(() => ({ x: before })),
  );
  expect(finding?.examples[0]?.detail).toBe(shown);
});

/** Rehearses on guests who have stayed 1, 2, 3… nights, and who each register twice. */
function rehearseOn(count: number, old: ReturnType<typeof innWith>, next: typeof old, more: Partial<RehearsalOptions>) {
  const once = Array.from({ length: count }, (_, at) => ({
    type: 'tradewind.guests.registered.v1',
    subject: `guest-g${at + 1}`,
    data: { guestId: `g${at + 1}`, name: 'Ada', nights: at + 1 },
  }));
  const store = { events: () => [...once, ...once], countEvents: () => 2 * count, timers: () => [] } as never;
  const options = { data: new Map([['guests', store]]), sagas: 1, now: 0, onProgress: () => undefined };
  return rehearse({ ...options, versions: { old, new: next }, ...more });
}

const doubled: AcceptedDifference = {
  difference: 'the aggregate guests.guest: prices[] has another value',
  reason: 'Prices are for two now.',
  only: (before, after) => after === 2 * Number(before),
};
const priced = (factorOf: (nights: number) => number, more = {}) =>
  innWith(({ nights }) => ({ prices: [10 * factorOf(0), nights * factorOf(nights)], floor: 1, ...more }));

test('a difference that is meant passes, and an entry whose difference does not occur is named', async () => {
  const gone = { ...doubled, difference: 'the view guests.stays: nights has another value' };
  expect(
    await rehearseOn(
      3,
      priced(() => 1),
      priced(() => 2),
      { accepted: [doubled, gone] },
    ),
  ).toMatchObject({
    holds: true,
    findings: [],
    accepted: [{ difference: doubled.difference, reason: doubled.reason, count: 6 }],
    stale: [gone.difference],
  });
});

test('an accepted difference hides neither another change of its field, nor one of another field', async () => {
  const next = priced((nights) => (nights === 2 ? 3 : 2), { floor: 2 });
  expect(
    await rehearseOn(
      3,
      priced(() => 1),
      next,
      { accepted: [doubled] },
    ),
  ).toMatchObject({
    holds: false,
    findings: [
      { what: 'floor has another value', count: 3 },
      { what: 'prices[] has another value', examples: [{ id: 'guest-g2', detail: 'prices[1]: 2 → 6' }] },
    ],
  });
});

test('one entry accepts a difference under any key of an object, and only a rule that returns true accepts', async () => {
  const keyed = (factor: number) => innWith(({ guestId, nights }) => ({ by: { [guestId]: nights * factor } }));
  const entry = { ...doubled, difference: 'the aggregate guests.guest: by.* has another value' };
  const holdsWith = async (only: AcceptedDifference['only']) =>
    (await rehearseOn(20, keyed(1), keyed(2), { accepted: [{ ...entry, only }] })).holds;
  expect(await holdsWith(doubled.only)).toBe(true);
  expect(await holdsWith(() => Promise.resolve(false))).toBe(false);
  await expect(holdsWith(() => JSON.parse('{'))).rejects.toThrow(/^the rule for ".*" throws for guest-g1: /);
});

test.each([
  [undefined, 'file.ts: its default export must be a list'],
  [[doubled, { ...doubled, only: undefined }], 'file.ts, entry 2, only: write a function'],
  [[{ ...doubled, reason: ' ' }], 'file.ts, entry 1, reason: say why'],
  [[{ ...doubled, difference: 'the aggregate guests.*: x' }], 'file.ts, entry 1, difference: copy it from the report'],
  [[{ ...doubled, onyl: 1 }], 'file.ts, entry 1: Unrecognized key: "onyl"'],
])('a malformed list of accepted differences is refused (%#)', (exported, says) => {
  expect(() => readAccepted(exported, 'file.ts')).toThrow(says);
});

test('a sample folds whole aggregates and rows, the same in each run, and says what it has left out', async () => {
  const stays = view('stays', {
    from: [guests],
    row: z.object({ times: z.int() }),
    key: 'guestId',
    on: { Registered: (row) => ({ times: (row?.times ?? 0) + 1 }) },
  });
  const [old, next] = [1, 2].map((factor) =>
    innWith(({ nights }) => ({ prices: [nights * factor] }), 'guest', [stays]),
  );
  const shares: unknown[] = [];
  const idsWith = async (seed: number) => {
    const ids: string[] = [];
    const accepted = [{ ...doubled, only: (_: unknown, __: unknown, { id }: { id: string }) => ids.push(id) > 0 }];
    const onProgress = (_: string, share?: object) => void (share && shares.push(share));
    return { ids, ...(await rehearseOn(1_000, old!, next!, { sample: { percent: 10, seed }, accepted, onProgress })) };
  };
  const { ids, read, sample } = await idsWith(1);
  expect(shares.slice(0, 2)).toEqual([1_000, 2_000].map((done) => ({ done, of: 2_000 })));
  // The first hundred are always taken, and about a tenth of the others.
  expect(Math.abs(ids.length - 190)).toBeLessThan(30);
  expect(sample?.leftOut).toEqual([
    { subject: 'the aggregate guests.guest', events: 2 * (1_000 - ids.length), of: 2_000 },
    { subject: 'the view guests.stays', events: 2 * (1_000 - read.rows), of: 2_000 },
  ]);
  expect((await idsWith(1)).ids).toEqual(ids);
  expect((await idsWith(2)).ids).not.toEqual(ids);
});
