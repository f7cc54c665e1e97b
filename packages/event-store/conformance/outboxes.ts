import { describe, expect, test } from '@jest/globals';
import { newEvents, order, useStore, task, waiting, type OpenStore } from './harness.ts';

const TTL_MS = 300;

export function outboxes(open: OpenStore): void {
  describe('the outbox', () => {
    const fixture = useStore(open);

    test('one relay leads a lane until it gives the lease up or lets it run out', async () => {
      const { store } = fixture;
      const first = await store.acquireLease('log', 'one', TTL_MS);
      expect(first).toBeGreaterThan(0);
      expect(await store.acquireLease('log', 'two', TTL_MS)).toBeUndefined();
      expect(await store.acquireLease('tasks', 'two', TTL_MS)).toBeGreaterThan(0);
      expect(await store.acquireLease('log', 'one', TTL_MS)).toBe(first);
      await store.releaseLease('log', 'two');
      expect(await store.acquireLease('log', 'two', TTL_MS)).toBeUndefined();
      await store.releaseLease('log', 'one');
      const second = await store.acquireLease('log', 'two', TTL_MS);
      expect(second).toBeGreaterThan(first!);
      expect(await store.acquireLease('log', 'one', TTL_MS)).toBeUndefined();
      await fixture.pass(TTL_MS * 1.5);
      expect(await store.acquireLease('log', 'one', TTL_MS)).toBeGreaterThan(second!);
    });

    test('a standby sees what is left of a lease, also after its end, and none once it is released', async () => {
      const { store } = fixture;
      if (!store.leaseLeftMs) return;
      expect(await store.leaseLeftMs('log', 'two')).toBeUndefined();
      await store.acquireLease('log', 'one', 60_000);
      expect(await store.leaseLeftMs('log', 'two')).toBeGreaterThan(30_000);
      expect(await store.leaseLeftMs('log', 'one')).toBeUndefined();
      await store.acquireLease('log', 'one', 1);
      await fixture.pass(20);
      expect(await store.leaseLeftMs('log', 'two')).toBeLessThan(-10);
      await store.releaseLease('log', 'one');
      expect(await store.leaseLeftMs('log', 'two')).toBeUndefined();
    });

    test('the number of partitions that is pinned first stays until it is raised, also if two are pinned at once', async () => {
      const stores = [fixture.store, await fixture.another()];
      const [first, second] = await Promise.all(stores.map((store, n) => store.pinPartitions(6 + n)));
      expect([6, 7]).toContain(first);
      expect(second).toBe(first);
      expect(await fixture.store.pinPartitions(12)).toBe(first);
      expect(await fixture.store.pinPartitions(12, { raise: true })).toBe(12);
      expect(await fixture.store.pinPartitions(8, { raise: true })).toBe(12);
    });

    test('of two relays that acquire the lease at once, one gets it', async () => {
      const stores = [fixture.store, await fixture.another()];
      const epochs = await Promise.all(stores.map((store, n) => store.acquireLease('log', `relay-${n}`, 60_000)));
      expect(epochs.filter((epoch) => epoch !== undefined)).toHaveLength(1);
    });

    test('rows are scanned in pages by id, and deleted by the relay that leads', async () => {
      const { store } = fixture;
      await store.append([{ stream: 's', expected: 0, events: newEvents(5) }], { tasks: [task(1)] });
      const page = await store.scan('log', 0, 2);
      const rest = await store.scan('log', page.at(-1)!.id, 10);
      expect([...page, ...rest].map((row) => row.envelope.streamversion)).toEqual([1, 2, 3, 4, 5]);
      const epoch = await store.acquireLease('log', 'one', 60_000);
      expect(
        await store.removePublished(
          'log',
          epoch!,
          page.map((row) => row.id),
        ),
      ).toBe(true);
      expect((await waiting(store, 'log')).map((row) => row.id)).toEqual(rest.map((row) => row.id));
      expect(await waiting(store, 'tasks')).toHaveLength(1);
    });

    test('a scan called right after a removal, whose answer was not awaited, does not see what that removed', async () => {
      const { store } = fixture;
      await store.append([{ stream: 's', expected: 0, events: newEvents(5) }]);
      const epoch = await store.acquireLease('log', 'one', 60_000);
      const page = await store.scan('log', 0, 2);
      const [removed, rest] = await Promise.all([
        store.removePublished(
          'log',
          epoch!,
          page.map((row) => row.id),
        ),
        store.scan('log', 0, 10),
      ]);
      expect(removed).toBe(true);
      expect(rest.map((row) => row.envelope.streamversion)).toEqual([3, 4, 5]);
    });

    test('an event that is left out of a removal waits on, before those that follow', async () => {
      const { store } = fixture;
      const epoch = (await store.acquireLease('log', 'one', 60_000))!;
      await store.append([{ stream: 's', expected: 0, events: newEvents(4) }]);
      const [first, second, third] = (await waiting(store, 'log')).map((row) => row.id);
      await fixture.pass(50);
      await store.removePublished('log', epoch, [first!, third!]);
      expect(order(await waiting(store, 'log'), 's')).toEqual([2, 4]);
      expect(order(await store.scan('log', 0, 1), 's')).toEqual([2]);
      expect(order(await store.scan('log', second!, 1), 's')).toEqual([4]);
      const backlog = await store.backlog('log');
      expect(backlog.rows).toBe(2);
      expect(backlog.oldestMs).toBeGreaterThanOrEqual(50);
      await store.removePublished('log', epoch, [second!]);
      expect(order(await waiting(store, 'log'), 's')).toEqual([4]);
    });

    test('a relay that has lost the lead deletes nothing', async () => {
      const { store } = fixture;
      await store.append([{ stream: 's', expected: 0, events: newEvents(2) }], { tasks: [task(1)] });
      const late = (await store.acquireLease('log', 'one', 60_000))!;
      await store.releaseLease('log', 'one');
      const epoch = (await store.acquireLease('log', 'two', 60_000))!;
      const ids = (await waiting(store, 'log')).map((row) => row.id);
      expect(await store.removePublished('log', late, ids)).toBe(false);
      expect(await waiting(store, 'log')).toHaveLength(2);
      expect(await store.removePublished('log', epoch, ids)).toBe(true);
      const tasks = (await waiting(store, 'tasks')).map((row) => row.id);
      expect(await store.removePublished('tasks', epoch, tasks)).toBe(false);
    });

    test('the high-water mark reaches the last row once no older transaction is open', async () => {
      const { store } = fixture;
      await store.append([{ stream: 's', expected: 0, events: newEvents(3) }]);
      const last = (await waiting(store, 'log')).at(-1)!.id;
      let mark = await store.highWaterMark('log');
      for (let polls = 0; mark < last && polls < 200; polls += 1) {
        await fixture.pass(10);
        const next = await store.highWaterMark('log');
        expect(next).toBeGreaterThanOrEqual(mark);
        mark = next;
      }
      expect(mark).toBeGreaterThanOrEqual(last);
    });

    test('the backlog says how many rows wait, and for how long', async () => {
      const { store } = fixture;
      expect(await store.backlog('log')).toEqual({ rows: 0, oldestMs: 0 });
      await store.append([{ stream: 's', expected: 0, events: newEvents(3) }]);
      await fixture.pass(50);
      const backlog = await store.backlog('log');
      expect(backlog.rows).toBe(3);
      expect(backlog.oldestMs).toBeGreaterThanOrEqual(50);
      expect(backlog.oldestMs).toBeLessThan(30_000);
      expect(await store.backlog('tasks')).toEqual({ rows: 0, oldestMs: 0 });
    });
  });
}
