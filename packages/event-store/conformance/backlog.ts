import { describe, expect, test } from '@jest/globals';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { BacklogStep, NewRow } from '../backlog.ts';
import { useStore, type OpenStore } from './harness.ts';

const HOUR = 3_600_000;
const taskOf = (data: unknown) => ({ exchange: 'x', routingKey: 'q', envelope: { data } as Envelope });
const as = (id: string) => ({ id, leaseMs: HOUR, share: { of: id } });

function row(id: string, fields: Partial<NewRow> = {}): NewRow {
  const waiting = { lane: 1, waitMs: 0, waitsFor: 'turn', notes: {} };
  return {
    id,
    key: '',
    inOrder: false,
    rank: 1,
    sentAt: 1,
    redelivered: false,
    task: taskOf(id),
    ...waiting,
    ...fields,
  };
}

export function backlog(open: OpenStore): void {
  describe('a backlog', () => {
    const fixture = useStore(open);
    const step = (given: BacklogStep = {}) => fixture.store.stepBacklog('q', { want: 10, ...given });
    const ready = async (given?: BacklogStep) => (await step(given)).ready.map(({ id }) => id);
    const claim = async (ids: string[], holder = 'me') =>
      step({ holder: as(holder), claim: { revision: (await step()).revision, ids } });
    const fail = (id: string, waitMs: number) => ({
      id,
      lane: 2,
      waitMs,
      waitsFor: 'retry',
      notes: { error: `${id}!`, failedAt: 1 },
    });
    const summary = async () => (await fixture.store.summarizeBacklogs(['other', 'q']))[1];

    test('offers the due rows in the order of their adding, and says when the next is due', async () => {
      await step({ add: [row('b'), row('late', { key: 'k', waitMs: HOUR }), row('a')] });
      const view = await step({ add: [row('c')] });
      expect(view).toMatchObject({ size: 4, ready: [{ id: 'b' }, { id: 'a' }, { id: 'c' }], held: [], claimed: [] });
      expect(view.nextAt! - view.now).toBeGreaterThan(HOUR - 60_000);
      expect([await ready({ want: 2 }), await ready({ want: 0 })]).toEqual([['b', 'a'], []]);
      expect(await fixture.store.stepBacklog('other', { want: 10 })).toMatchObject({
        size: 0,
        ready: [],
        nextAt: null,
      });
    });

    test('gives a row to one holder, and only at the revision that it has read', async () => {
      const task = taskOf('a text with \0 and \ud800');
      const { revision } = await step({ add: [row('a', { task }), row('b'), row('late', { waitMs: HOUR })] });
      const first = await step({ holder: as('me'), claim: { revision, ids: ['a', 'late'], state: { probedAt: 1 } } });
      expect(first).toMatchObject({ claimed: [{ id: 'a', task }], held: [{ id: 'a', holder: 'me' }] });
      const second = await step({ holder: as('you'), claim: { revision, ids: ['b'], state: { probedAt: 2 } } });
      expect(second).toMatchObject({ claimed: [], ready: [{ id: 'b' }], state: { probedAt: 1 } });
      expect(second.holders).toMatchObject({ me: { share: { of: 'me' } }, you: { share: { of: 'you' } } });
      expect((await claim(['a', 'b'], 'you')).claimed).toMatchObject([{ id: 'b' }]);
    });

    test('lets only its holder settle a row, and anybody release it', async () => {
      await step({ add: [row('a'), row('b'), row('c')] });
      await claim(['a', 'b', 'c']);
      const settled = { remove: ['a'], putBack: [fail('b', HOUR)] };
      expect((await step({ holder: as('you'), ...settled, release: [{ id: 'c', holder: 'you' }] })).held).toHaveLength(
        3,
      );
      const view = await step({ holder: as('me'), ...settled, release: [{ id: 'c', holder: 'me' }] });
      expect(view).toMatchObject({ size: 2, held: [], ready: [{ id: 'c' }] });
      expect(await summary()).toMatchObject({ counts: { retry: 1, turn: 1 }, error: 'b!', since: expect.any(Number) });
      expect((await claim(['c'])).claimed).toMatchObject([{ id: 'c', redelivered: true }]);
      expect([(await summary())?.counts, (await summary())?.held]).toEqual([{ retry: 1 }, 1]);
    });

    test('shows the error of the row that has failed last', async () => {
      const failed = (id: string, failedAt: number) => row(id, { key: id, notes: { error: `${id}!`, failedAt } });
      await step({ add: [failed('a', 9), failed('b', 10), failed('c', 8), row('d')] });
      expect((await summary())?.error).toBe('b!');
      await claim(['b']);
      await step({ holder: as('me'), remove: ['b'] });
      expect((await summary())?.error).toBe('a!');
    });

    test('has one row for a command, with the message that was sent first', async () => {
      await step({ add: [row('a', { sentAt: 5, task: taskOf('second') })] });
      await step({ add: [row('a', { sentAt: 9, task: taskOf('third'), waitMs: HOUR })] });
      await step({ add: [row('a', { sentAt: 1, task: taskOf('first'), waitMs: HOUR })] });
      expect(await claim(['a'])).toMatchObject({ size: 1, claimed: [{ task: taskOf('first') }] });
      await step({ add: [row('a', { sentAt: 9 })] });
      expect(await step({ holder: as('me'), remove: ['a'] })).toMatchObject({ size: 0 });
      expect(await summary()).toMatchObject({ counts: {}, since: null, error: null });
    });

    test('keeps a row that is asked for again while it is held', async () => {
      await step({ add: [row('a'), row('b'), row('c', { waitMs: HOUR })] });
      await claim(['a', 'b']);
      await step({ add: [row('a')], recheck: ['b', 'c', 'unknown'] });
      const view = await step({ holder: as('me'), remove: ['a'], putBack: [fail('b', HOUR)] });
      expect(view.ready.map(({ id, lane }) => `${id} ${lane}`).sort()).toEqual(['a 0', 'b 0', 'c 0']);
      expect((await summary())?.counts).toEqual({ recheck: 3 });
    });

    test('gives the row of a command that has begun to its process, unless another holds it', async () => {
      await step({ add: [row('a'), row('b')] });
      await claim(['b'], 'you');
      const begun = ['a', 'b', 'c'].map((id) => row(id, { isHeld: true, sentAt: 2 }));
      const { held } = await step({ holder: as('me'), add: begun });
      expect(held.map(({ id, holder }) => `${id} ${holder}`).sort()).toEqual(['a me', 'b you', 'c me']);
    });

    test('shows each key beside a long one, and a claim sends a key to the end', async () => {
      await step({ add: Array.from({ length: 50 }, (_, n) => row(`long${n}`, { key: 'long' })) });
      expect(await ready({ want: 2, add: [row('short', { key: 'short' })] })).toEqual(['long0', 'short']);
      const before = (await step()).ready[0]!.turn;
      const after = await claim(['long0']);
      expect(after.ready.find(({ key }) => key === 'long')).toMatchObject({ id: 'long1' });
      expect(after.ready.find(({ key }) => key === 'long')!.turn).toBeGreaterThanOrEqual(before);
    });

    test('holds a key back, with the rows that come later', async () => {
      await step({ add: [row('a', { key: 'held' }), row('b', { key: 'free' })] });
      expect(await ready({ hold: ['held', 'empty'].map((key) => ({ key, forMs: HOUR })) })).toEqual(['b']);
      expect(await ready({ add: [row('c', { key: 'empty' })], hold: [{ key: 'held', forMs: 0 }] })).toEqual(['b']);
      expect(await ready({ recheck: ['a'] })).toEqual(['a', 'b']);
    });

    test('lifts the holds of keys, and the waits for one word', async () => {
      const waiting = (id: string, waitsFor: string) => row(id, { key: id, waitMs: HOUR, waitsFor });
      const add = [row('a', { key: 'a' }), waiting('b', 'provider'), waiting('c', 'retry')];
      expect(await ready({ add, hold: [{ key: 'a', forMs: HOUR }] })).toEqual([]);
      expect((await ready({ lift: 'provider' })).sort()).toEqual(['a', 'b']);
    });

    test('gives a row another key by removing and adding it in one step', async () => {
      await step({ add: [row('a', { key: 'old' })] });
      await claim(['a']);
      const view = await step({ holder: as('me'), remove: ['a'], add: [row('a', { key: 'new' })] });
      expect(view).toMatchObject({ size: 1, held: [], ready: [{ id: 'a', key: 'new' }] });
    });

    test('keeps the order of a key by rank, also behind a row that waits for its retry', async () => {
      const inOrder = (id: string, rank: number, tie?: number) => row(id, { key: 'k', inOrder: true, rank, tie });
      expect(await ready({ add: [inOrder('c', 2, 8), inOrder('b', 2, 7), inOrder('a', 1)] })).toEqual(['a', 'b', 'c']);
      await claim(['a']);
      expect(await ready({ holder: as('me'), putBack: [fail('a', HOUR)] })).toEqual([]);
      expect(await ready({ recheck: ['a'] })).toEqual(['a']);
      await claim(['a']);
      expect(await ready({ holder: as('me'), remove: ['a'] })).toEqual(['b', 'c']);
    });

    test('gives a key that keeps its order the priority of its most urgent row', async () => {
      const inOrder = (id: string, rank: number, lane: number) => row(id, { key: 'k', inOrder: true, rank, lane });
      const add = [row('other', { lane: 6 }), inOrder('bulk', 1, 11), inOrder('urgent', 2, 2), inOrder('last', 3, 10)];
      expect((await step({ add })).ready).toMatchObject([{ id: 'bulk', lane: 3 }, { id: 'other' }]);
      expect((await claim(['bulk'])).ready).toMatchObject([{ id: 'urgent', lane: 2 }, { id: 'other' }]);
      expect((await claim(['urgent'])).ready).toMatchObject([{ id: 'other' }, { id: 'last', lane: 10 }]);
    });

    const serial = (id: string, fields: Partial<NewRow> = {}) =>
      row(id, { stream: id[0], tie: Number(id[1]), isSerial: true, lane: 6, ...fields });

    test('offers only the first row of a stream, while that is held or waits for its retry', async () => {
      expect(await ready({ add: [serial('a3'), serial('a2', { key: 'k' }), serial('b5')] })).toEqual(['b5', 'a2']);
      expect((await ready({ add: [serial('a1')] })).sort()).toEqual(['a1', 'b5']);
      expect((await claim(['a1', 'a2', 'b5'])).claimed).toMatchObject([{ holdsOthers: false }, { holdsOthers: false }]);
      expect(await ready({ holder: as('me'), putBack: [fail('a1', 0), fail('b5', 0)] })).toEqual(['a1', 'b5']);
      expect((await summary())?.counts).toEqual({ retry: 2, earlier: 2 });
      const { claimed } = await claim(['a1', 'b5']);
      expect(claimed.map(({ id, holdsOthers }) => `${id} ${holdsOthers}`).sort()).toEqual(['a1 true', 'b5 false']);
      expect(await ready({ holder: as('me'), remove: ['a1', 'b5'] })).toEqual(['a2']);
      expect((await summary())?.counts).toEqual({ turn: 1, earlier: 1 });
      expect(await Promise.all(['a', 'b'].map((id) => fixture.store.hasStreamInBacklog('q', id)))).toEqual([
        true,
        false,
      ]);
      expect(await ready({ recheck: ['a3'] })).toEqual(['a3', 'a2']);
    });

    test('gives the first row of a stream the priority of the most urgent one behind it', async () => {
      const view = await step({ add: [serial('a1', { lane: 10 }), serial('a2', { lane: 2 }), serial('b1')] });
      expect(view.ready).toMatchObject([{ id: 'a1', lane: 2 }, { id: 'b1' }]);
      await claim(['a1']);
      const failed = await step({ holder: as('me'), putBack: [{ ...fail('a1', 0), lane: 11 }] });
      expect(failed.ready).toMatchObject([{ id: 'a1', lane: 3 }, { id: 'b1' }]);
    });

    test('goes by the positions in a stream, where the ranks contradict them', async () => {
      const ranked = (id: string, rank: number, series?: string) =>
        serial(id, { key: id[0], inOrder: true, isSerial: false, rank, series });
      await step({ add: [ranked('a2', 90), ranked('a3', 50), ranked('b2', 90, 's')] });
      await step({ add: [ranked('a4', 10), ranked('a1', 99), ranked('b3', 10, 's')] });
      const view = await step({ want: 20, add: [ranked('b1', 99, 's')] });
      const lanes = view.ready.map(({ id, lane }) => `${id} ${lane}`);
      expect(lanes).toEqual(['b1 0', 'b2 0', 'a1 6', 'a2 6', 'a3 6', 'a4 6']);
    });

    test('lets the newest row of a series replace the others that wait', async () => {
      const tick = (rank: number) => row(`t${rank}`, { series: 's', rank });
      await step({ add: [tick(1), tick(2), row('other', { series: 'another' })] });
      await claim(['t2']);
      await step({ add: [tick(4), tick(3)] });
      expect((await summary())?.counts).toEqual({ replaced: 2, turn: 2 });
      await step({ holder: as('me'), putBack: [fail('t2', HOUR)] });
      const { claimed } = await claim(['t1', 't2', 't3', 't4']);
      const found = claimed.map(({ id, waitsFor }) => `${id} ${waitsFor}`).sort();
      expect(found).toEqual(['t1 replaced', 't2 replaced', 't3 replaced', 't4 turn']);
      await step({ holder: as('me'), putBack: [fail('t1', 0)], add: [tick(5)] });
      expect((await summary())?.counts).toEqual({ retry: 1, turn: 2 });
    });

    test('merges its state, which refuses a claim that has not seen it', async () => {
      const { revision } = await step({ add: [row('a')], state: { paused: { by: 'me' }, probing: 1 } });
      const view = await step({ holder: as('me'), state: { probing: null }, claim: { revision, ids: ['a'] } });
      expect([view.state, view.claimed, (await summary())?.state]).toEqual([{ paused: { by: 'me' } }, [], view.state]);
    });

    test('tells whether it has a command, and is listed in pages', async () => {
      await step({ add: [row('a'), row('b'), row('c')] });
      await claim(['b']);
      const asked = [
        ['q', 'b'],
        ['q', 'x'],
        ['other', 'b'],
      ] as const;
      expect(await Promise.all(asked.map(([queue, id]) => fixture.store.sizeOfBacklogWith(queue, id)))).toEqual([
        3, 0, 0,
      ]);
      const first = await fixture.store.listBacklog('q', undefined, 2);
      const rest = await fixture.store.listBacklog('q', first.at(-1), 2);
      expect([first, rest]).toMatchObject([[{ task: taskOf('a') }, { id: 'b' }], [{ id: 'c' }]]);
    });
  });
}
