import { expect, jest, test } from '@jest/globals';
import { Batcher } from './batcher.ts';

function gate(): { opened: Promise<void>; open(): void } {
  let open: () => void = () => undefined;
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });
  return { opened, open };
}

function counting(most: number) {
  const sent: number[][] = [];
  const holds = [gate(), gate(), gate(), gate()];
  const batched = new Batcher<number, string>({
    weigh: (item) => item,
    maxWeight: most,
    async send(items) {
      sent.push(items);
      await holds[sent.length - 1]?.opened;
      if (items.includes(13)) throw new Error('unlucky');
      return items.map((item) => `done ${item}`);
    },
  });
  return { sent, holds, batched };
}

/** Waits until the timers and immediates that are already due have run. */
const turn = () => new Promise<void>((resolve) => setTimeout(() => setImmediate(resolve), 1));

test('calls during a batch go together in the next one, and each gets its own result', async () => {
  const { sent, holds, batched } = counting(100);
  const results = [batched.add(1)];
  await turn();
  results.push(batched.add(2), batched.add(3));
  await turn();
  expect(sent).toEqual([[1]]);
  for (const hold of holds) hold.open();
  expect(await Promise.all(results)).toEqual(['done 1', 'done 2', 'done 3']);
  expect(sent).toEqual([[1], [2, 3]]);
});

test('a batch stays below the maximum weight, and a heavier item goes alone', async () => {
  const { sent, holds, batched } = counting(10);
  for (const hold of holds) hold.open();
  await Promise.all([6, 5, 4, 50, 1].map((item) => batched.add(item)));
  expect(sent).toEqual([[6], [5, 4], [50], [1]]);
});

test('an error reaches all calls of its batch and none of the next', async () => {
  const { holds, batched } = counting(20);
  for (const hold of holds) hold.open();
  const settled = await Promise.allSettled([13, 2, 19].map((item) => batched.add(item)));
  expect(settled.map((each) => each.status)).toEqual(['rejected', 'rejected', 'fulfilled']);
});

test('batches begin at intervals: a call that comes alone is sent at once, those after it together', async () => {
  jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick'] });
  const begun: { at: number; items: number[] }[] = [];
  const batched = new Batcher<number, number>({
    weigh: () => 1,
    maxWeight: 100,
    everyMs: 60,
    async send(items) {
      begun.push({ at: performance.now(), items });
      return items;
    },
  });
  await batched.add(1);
  const later = [batched.add(2), turn().then(() => batched.add(3))];
  await jest.advanceTimersByTimeAsync(100).finally(() => jest.useRealTimers());
  await Promise.all(later);
  const [first, second] = begun;
  expect(begun.map(({ items }) => items)).toEqual([[1], [2, 3]]);
  expect(second!.at - first!.at).toBe(60);
});
