import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { openPostgresEventStore } from '@tradewind/event-store/postgres/store.ts';
import { task } from '@tradewind/tasks/conformance/harness.ts';
import { memoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import { outlineOf } from '@tradewind/tasks/sift.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { withBed } from '../../../../test/bed/bed.ts';
import { testDatabase } from '../../../../test/harness/database.ts';
import { Archive, listArchivedByHand } from './archive.ts';

const text = 'x'.repeat(900_000);

test('large dead letters are archived and listed a few at a time, each once and with its data', () =>
  withBed('archive', async (bed) => {
    const runtime = { clock, random: seededRandom(1), logger: pino({ level: 'silent' }), metrics: new Registry() };
    const { url, drop } = await testDatabase();
    bed.defer(drop);
    const [store, tasks] = [await openPostgresEventStore({ url, topic: 't', name: 't', clock }), memoryTasks(runtime)];
    bed.defer(() => Promise.all([store.close(), tasks.close()]));
    await tasks.declare({ exchanges: [], queues: [{ name: 'q' }], bindings: [] });
    const ids = [...'abcdefghijklmn'];
    for (const id of ids) await tasks.addDeadLetter('q', { ...task('e', 'k', id, text), reason: 'no', attempts: 1 });
    const all = (await tasks.deadLetters('q', 100, outlineOf)).map((letter) => ({ letter, by: 'ada', reason: 'old' }));
    const archive = new Archive(store, tasks as Required<typeof tasks>, runtime);

    const batches: number[] = [];
    await archive.add('superseded', 'q', all.slice(12));
    expect(await archive.add('byHand', 'q', all, async ({ length }) => void batches.push(length))).toBe(12);
    expect(batches).toEqual([5, 5, 2]);
    expect((await listArchivedByHand(store)).sort()).toEqual(ids.slice(0, 12));

    const pages: { id: string; data: string }[][] = [];
    for (let after: string | undefined = ''; after !== undefined;) {
      const { letters, next } = await archive.list(200, after);
      pages.push(letters.map(({ envelope }) => envelope as { id: string; data: string }));
      after = next;
    }
    expect(Math.max(...pages.map(({ length }) => length))).toBeLessThanOrEqual(7);
    expect(
      pages
        .flat()
        .map(({ id, data }) => `${id} ${data.length}`)
        .sort(),
    ).toEqual(ids.map((id) => `${id} 900000`));
  }));
