import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { Hedge, type HedgeOptions } from './hedge.ts';
import { RetryBudget } from './retry-budget.ts';

/** Creates a hedge whose attempts take the given milliseconds each, and fail if that number is negative. */
function open(takes: number[], options: Partial<HedgeOptions> = {}) {
  const clock = new VirtualClock();
  const begun = clock.now();
  const hedge = new Hedge({ clock, delayMs: 20, ...options });
  const signals: AbortSignal[] = [];
  const run = async () => {
    const result = await hedge
      .run(
        async ({ signal }) => {
          const nth = signals.push(signal!);
          const ms = takes[nth - 1]!;
          await clock.sleep(Math.abs(ms), signal);
          if (ms < 0) throw new Error(`attempt ${nth} failed`);
          return nth;
        },
        { deadline: Infinity },
      )
      .catch((error: Error) => error.message);
    return [result, clock.now() - begun];
  };
  return { hedge, signals, run };
}

test('a quick answer needs no second attempt', async () => {
  const { signals, run } = open([10]);
  expect(await run()).toEqual([1, 10]);
  expect(signals).toHaveLength(1);
});

test('an answer that comes while the process is late needs no second attempt either', async () => {
  const { signals, run } = open([20]);
  expect(await run()).toEqual([1, 20]);
  expect(signals).toHaveLength(1);
});

test('a slow one gets company, the first answer wins, and the loser is aborted', async () => {
  const { signals, run } = open([500, 10]);
  expect(await run()).toEqual([2, 30]);
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, false]);
});

test('a failure does not win while the other attempt runs', async () => {
  expect(await open([50, -10]).run()).toEqual([1, 50]);
  expect(await open([-50, -60]).run()).toEqual(['attempt 2 failed', 80]);
  expect(await open([-10]).run()).toEqual(['attempt 1 failed', 10]);
});

test('without a budget there is no second attempt', async () => {
  const budget = new RetryBudget({ reserve: 0 });
  expect(await open([500, 10], { budget }).run()).toEqual([1, 500]);
});

test('the delay is learnt: one call in twenty is slower', async () => {
  const clock = new VirtualClock();
  const hedge = new Hedge({ clock, budget: new RetryBudget({ reserve: 0 }) });
  for (let n = 0; n < 3_000; n += 1) await hedge.run(() => clock.sleep(1 + ((n * 37) % 100)), { deadline: Infinity });
  expect(hedge.state.delayMs).toBeGreaterThan(85);
  expect(hedge.state.delayMs).toBeLessThan(100);
});
