import { afterEach, expect, test } from '@jest/globals';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { startPolling, type PollState } from './page/polling.ts';

let polling: ReturnType<typeof startPolling>;
afterEach(() => polling.stop());

/** Starts polling once a second. Each poll gets the next of `answers`, and `last` when they have run out. */
function poll(...answers: (() => Promise<string>)[]) {
  const clock = new VirtualClock();
  const shown: PollState<string>[] = [];
  const load = () => answers.shift()?.() ?? Promise.resolve('last');
  polling = startPolling(
    () => ({ load, everyMs: 1_000 }),
    (state) => shown.push(state),
    { now: () => clock.now(), after: (ms, task) => clock.after(ms, task), whenVisible: (task) => task() },
  );
  return { ...polling, clock, shown, end: () => clock.until(() => shown.at(-1)?.value === 'last', 120_000) };
}

const first = () => Promise.resolve('first');
const stale = (cause: string) => ({
  value: 'first',
  error: expect.stringMatching(`^${cause} What you see is from .*\\d`),
});

test('an answer that never comes is said to be late, with the age of what is shown, and polling goes on', async () => {
  const { shown, end } = poll(first, () => new Promise(() => undefined));
  await end();
  expect(shown).toEqual([
    { value: 'first' },
    stale('The answer is late.'),
    stale('No answer came in time.'),
    { value: 'last' },
  ]);
});

test('a failed read is tried again, also the first one', async () => {
  const fail = () => Promise.reject(new Error('No such luck'));
  const { shown, end } = poll(fail, first, fail);
  await end();
  expect(shown).toEqual([{ error: 'No such luck' }, { value: 'first' }, stale('No such luck.'), { value: 'last' }]);
});

test('an answer that a refresh has overtaken is not shown', async () => {
  const { shown, refresh, clock, end } = poll(first, async () => {
    refresh();
    await clock.sleep(500);
    return 'overtaken';
  });
  await end();
  await clock.until(() => shown.length > 2);
  expect(shown.map(({ value }) => value)).toEqual(['first', 'last', 'last']);
});
