import { beforeEach, describe, expect, test } from '@jest/globals';
import { CacheBudget } from '@tradewind/chassis/bytes/cache.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { Aggregates } from './aggregates.ts';
import { expectStream, newEvent, storedResponse } from './conformance/harness.ts';
import { DurableState } from './memory/durable.ts';
import { memoryEventStore } from './memory/store.ts';
import type { EventStore, StreamRead } from './port.ts';

interface Counted {
  n: number;
}
type Sum = number;

const clock = new VirtualClock();
let store: EventStore;
let asked: StreamRead[][];
let gate: Promise<void>;

beforeEach(() => {
  const inner = memoryEventStore({ topic: 't', name: 'test', clock });
  asked = [];
  gate = Promise.resolve();
  store = {
    ...inner,
    async load(wanted) {
      asked.push(wanted);
      const loaded = await inner.load(wanted);
      await gate;
      return loaded;
    },
  };
});

function sums(
  more: { snapshotSchema?: string; snapshotEvery?: number; cacheSize?: number; over?: EventStore } = {},
): Aggregates<Sum, Counted> {
  const { over = store, ...rest } = more;
  return new Aggregates<Sum, Counted>({
    store: over,
    clock,
    random: seededRandom(1),
    snapshotSchema: 'sum-1',
    decider: { initial: 0, evolve: (sum, event) => sum + event.n },
    decode: (envelope) => envelope.data as Counted,
    ...rest,
  });
}

const write = (stream: string, ...numbers: number[]) =>
  store.append([{ stream, expected: 'any', events: numbers.map((n) => newEvent(n)) }]);

test('states are folded from the events, in the order asked for', async () => {
  await write('a', 1, 2);
  await write('b', 10);
  expect(await sums().load(['b', 'none', 'a'])).toEqual([
    { stream: 'b', version: 1, state: 10 },
    { stream: 'none', version: 0, state: 0 },
    { stream: 'a', version: 2, state: 3 },
  ]);
});

test('cached states are not loaded again; with `fresh`, only newer events are', async () => {
  const aggregates = sums();
  await write('a', 1, 2);
  await aggregates.load(['a']);
  await write('a', 3);
  expect(await aggregates.load(['a', 'b'])).toEqual([
    { stream: 'a', version: 2, state: 3 },
    { stream: 'b', version: 0, state: 0 },
  ]);
  expect(await aggregates.load(['a'], true)).toEqual([{ stream: 'a', version: 3, state: 6 }]);
  expect(asked.map((wanted) => wanted.map(({ stream, after }) => `${stream} after ${after}`))).toEqual([
    ['a after undefined'],
    ['b after undefined'],
    ['a after 2'],
  ]);
});

test('replicas that take turns with a stream soon stop conflicting, and one that is left alone soon stops loading', async () => {
  let appends = 0;
  const over: EventStore = { ...store, append: (...parameters) => ((appends += 1), store.append(...parameters)) };
  const replicas = [sums({ over }), sums({ over })];
  const play = async (among: number) => {
    [appends, asked] = [0, []];
    for (let turn = 0; turn < 100; turn += 1)
      await replicas[turn % among]?.handle('a', { decide: () => [{ n: 1 }], encode: () => [newEvent(1)] });
    return { appends, loads: asked.length };
  };
  await play(2);
  expect(await play(2)).toEqual({ appends: 100, loads: 100 });
  await play(1);
  expect(await play(1)).toEqual({ appends: 100, loads: 0 });
  expect((await sums().loadOne('a')).state).toBe(400);
});

test('what was appended need not be loaded', async () => {
  const aggregates = sums();
  const before = await aggregates.loadOne('a');
  await write('a', 5);
  aggregates.cacheAppended(before, [{ n: 5 }]);
  expect(await aggregates.load(['a'])).toEqual([{ stream: 'a', version: 1, state: 5 }]);
  expect(asked).toHaveLength(1);
});

test.each([
  [
    'pushed out of memory',
    (aggregates: Aggregates<Sum, Counted>) =>
      aggregates.cacheAppended({ stream: 'b', version: 0, state: 0 }, [{ n: 1 }]),
  ],
  [
    'appended to',
    (aggregates: Aggregates<Sum, Counted>) =>
      aggregates.cacheAppended({ stream: 'a', version: 2, state: 3 }, [{ n: 3 }]),
  ],
])('a state that is %s while a load is in flight does not spoil what is loaded', async (_, meanwhile) => {
  const aggregates = sums({ cacheSize: 1 });
  await write('a', 1, 2);
  await aggregates.load(['a']);
  await write('a', 3);
  let open = () => undefined as void;
  gate = new Promise((resolve) => {
    open = resolve;
  });
  const loading = aggregates.load(['a'], true);
  meanwhile(aggregates);
  open();
  expect(await loading).toEqual([{ stream: 'a', version: 3, state: 6 }]);
  expect(await aggregates.load(['a'])).toEqual([{ stream: 'a', version: 3, state: 6 }]);
});

test('a slow load does not put an older state over a newer one', async () => {
  const aggregates = sums();
  await write('a', 1);
  let open = () => undefined as void;
  gate = new Promise((resolve) => {
    open = resolve;
  });
  const loading = aggregates.load(['a']);
  await write('a', 2);
  aggregates.cacheAppended({ stream: 'a', version: 1, state: 1 }, [{ n: 2 }]);
  open();
  expect(await loading).toEqual([{ stream: 'a', version: 1, state: 1 }]);
  expect(await aggregates.load(['a'])).toEqual([{ stream: 'a', version: 2, state: 3 }]);
});

test('a long stream is folded from its snapshot', async () => {
  const aggregates = sums({ snapshotEvery: 10 });
  for (let n = 1; n <= 25; n += 1) {
    const before = await aggregates.loadOne('a');
    await write('a', n);
    aggregates.cacheAppended(before, [{ n }]);
  }
  const [kept] = await store.load([{ stream: 'a', snapshotSchema: 'sum-1' }]);
  expect(kept).toMatchObject({ version: 25, snapshot: { version: 20, state: 210 } });
  expect(await sums().load(['a'])).toEqual([{ stream: 'a', version: 25, state: 325 }]);
  expect(await sums({ snapshotSchema: 'sum-2' }).load(['a'])).toEqual([{ stream: 'a', version: 25, state: 325 }]);
});

test('a load that has folded many events leaves a snapshot, and one of a few leaves none', async () => {
  await write('a', 1, 2, 3);
  await write('b', 1, 2);
  await sums({ snapshotEvery: 3 }).load(['a', 'b']);
  const kept = await store.load(['a', 'b'].map((stream) => ({ stream, snapshotSchema: 'sum-1' })));
  expect(kept.map(({ snapshot }) => snapshot)).toEqual([{ version: 3, schema: 'sum-1', state: 6 }, undefined]);
});

test('readers who come while a stream is being folded share that, and still see what was committed before they came', async () => {
  const [aggregates, { promise, resolve }] = [sums(), Promise.withResolvers<void>()];
  await write('a', 1, 2);
  gate = promise;
  const first = aggregates.loadOne('a', true);
  await write('a', 3);
  const later = [aggregates.loadOne('a', true), aggregates.loadOne('a')];
  resolve();
  expect((await Promise.all([first, ...later])).map(({ state }) => state)).toEqual([3, 6, 6]);
  expect(asked.flat().map(({ after }) => after)).toEqual([undefined, 2, 2]);
});

test('the states of all aggregates that share a budget stay within it', async () => {
  const cacheBudget = new CacheBudget(250_000);
  const decider = { initial: '', evolve: (_: string, { n }: Counted) => 'x'.repeat(n) };
  const options = { store, clock, random: seededRandom(1), snapshotSchema: 'text', decider, cacheBudget };
  const [pages, notes] = [0, 1].map(() => new Aggregates({ ...options, decode: ({ data }) => data as Counted }));
  for (const [aggregates, stream] of [
    [pages, 'a'],
    [pages, 'b'],
    [notes, 'c'],
  ] as const) {
    await write(stream, 100_000);
    await aggregates?.load([stream]);
  }
  const cached = [pages?.cachedOrInitial('a'), pages?.cachedOrInitial('b'), notes?.cachedOrInitial('c')];
  expect(cached.map((each) => each?.version)).toEqual([0, 1, 1]);
});

test('a snapshot that cannot be kept harms nothing', async () => {
  const aggregates = sums({
    snapshotEvery: 1,
    over: { ...store, saveSnapshot: () => Promise.reject(new Error('disk full')) },
  });
  const before = await aggregates.loadOne('a');
  await write('a', 1);
  aggregates.cacheAppended(before, [{ n: 1 }]);
  expect(await aggregates.load(['a'])).toEqual([{ stream: 'a', version: 1, state: 1 }]);
});

test('states beyond what the cache holds are loaded again', async () => {
  const aggregates = sums({ cacheSize: 2 });
  await write('a', 1);
  await write('b', 2);
  await write('c', 3);
  await aggregates.load(['a', 'b']);
  expect(await aggregates.load(['a', 'c', 'b'])).toEqual([
    { stream: 'a', version: 1, state: 1 },
    { stream: 'c', version: 1, state: 3 },
    { stream: 'b', version: 1, state: 2 },
  ]);
  expect(await aggregates.load(['a'])).toEqual([{ stream: 'a', version: 1, state: 1 }]);
});

test('a database that was put back to an earlier state is believed', async () => {
  const over = { current: memoryEventStore({ topic: 't', name: 'test', clock }) };
  const aggregates = sums({ over: { ...over.current, load: (wanted) => over.current.load(wanted) } });
  await over.current.append([{ stream: 'a', expected: 0, events: [newEvent(1), newEvent(2)] }]);
  await aggregates.load(['a']);
  over.current = memoryEventStore({ topic: 't', name: 'test', clock, durable: new DurableState() });
  await over.current.append([{ stream: 'a', expected: 0, events: [newEvent(7)] }]);
  expect(await aggregates.load(['a'], true)).toEqual([{ stream: 'a', version: 1, state: 7 }]);
});

describe('a command', () => {
  const encode = (events: Counted[]) => events.map(({ n }) => newEvent(n));
  /** A test command that adds to a sum, and refuses to go above ten. */
  const add = (n: number) => (sum: Sum) => {
    if (sum + n > 10) throw new Refusal('too-much', `${sum} and ${n} are over 10`);
    return [{ n }];
  };

  test('is decided on the state of its stream, and its events make the next one', async () => {
    const aggregates = sums();
    await write('a', 3);
    expect(await aggregates.handle('a', { decide: add(4), encode })).toEqual({
      after: { stream: 'a', version: 2, state: 7 },
      events: [{ n: 4 }],
    });
    expect((await aggregates.handle('a', { decide: add(2), encode })).after.state).toBe(9);
    expect(asked).toHaveLength(1);
    await expectStream(store, 'a', [3, 4, 2]);
  });

  test('that the state does not allow is refused, and nothing is written', async () => {
    await write('a', 9);
    const effects = () => ({ response: storedResponse('k') });
    await expect(sums().handle('a', { decide: add(2), encode, effects })).rejects.toMatchObject({ code: 'too-much' });
    await expectStream(store, 'a', [9]);
    expect(await store.findResponse('POST /things', 'k')).toBeUndefined();
  });

  test('is decided again where another writer was faster', async () => {
    const aggregates = sums();
    await aggregates.handle('a', { decide: add(1), encode });
    await write('a', 8);
    await expect(aggregates.handle('a', { decide: add(5), encode })).rejects.toMatchObject({ code: 'too-much' });
    expect((await aggregates.handle('a', { decide: add(1), encode })).after).toEqual({
      stream: 'a',
      version: 3,
      state: 10,
    });
  });

  test('is decided on what the store holds where memory will not do', async () => {
    const aggregates = sums();
    await aggregates.handle('a', { decide: add(10), encode });
    await write('a', -5);
    await expect(aggregates.handle('a', { decide: add(1), encode })).rejects.toMatchObject({ code: 'too-much' });
    expect((await aggregates.handle('a', { decide: add(1), encode, fresh: true })).after.state).toBe(6);
  });

  test('takes effect once for each message, with all that belongs to it', async () => {
    const aggregates = sums();
    const command = {
      decide: add(1),
      encode,
      effects: ({ state }: { state: Sum }, events: Counted[]) => ({
        inbox: { consumer: 'c', messageId: 'm' },
        response: storedResponse('k', { body: [state, events] }),
      }),
    };
    await aggregates.handle('a', command);
    expect(await aggregates.handle('a', command)).toEqual({ after: { stream: 'a', version: 1, state: 1 }, events: [] });
    await expectStream(store, 'a', [1]);
    expect(await store.findResponse('POST /things', 'k')).toMatchObject({ body: [1, [{ n: 1 }]] });
  });
});
