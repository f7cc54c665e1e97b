import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import * as fc from 'fast-check';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { refusal } from './errors.ts';
import type { Outcome } from './policy.ts';
import { RetryBudget } from './retry-budget.ts';
import { Retry, type RetryOptions, type Verdict } from './retry.ts';

function open(verdict: Verdict, options: Partial<RetryOptions> = {}) {
  const clock = new VirtualClock();
  const begun = clock.now();
  const judge = ({ status }: { status: string }) => (status === 'rejected' ? verdict : 'final');
  const retry = new Retry({ clock, random: seededRandom(1), judge, backoff: { firstMs: 10, maxMs: 100 }, ...options });
  const at: number[] = [];
  /** Runs an operation that first fails this many times. */
  const run = (failures: number, call = { deadline: begun + 10_000 }, error: Error = new Error('down')) =>
    retry.run(async () => {
      at.push(clock.now() - begun);
      if (at.length <= failures) throw error;
      return 'answer';
    }, call);
  return { retry, at, run };
}

test('what may be repeated is tried again, so many times', async () => {
  const { at, run } = open('repeatable');
  expect(await run(2)).toBe('answer');
  expect(at).toHaveLength(3);
  await expect(open('repeatable').run(3)).rejects.toThrow('down');
});

test('what may not be repeated is tried once', async () => {
  const { at, run } = open('final');
  await expect(run(1)).rejects.toThrow('down');
  expect(at).toEqual([0]);
});

test('the next attempt waits as long as the other side wants', async () => {
  const { at, run } = open('repeatable');
  await run(1, undefined, refusal('overloaded', 700));
  expect(at).toEqual([0, 700]);
});

test('no attempt follows that would begin after the deadline', async () => {
  const { at, run } = open('repeatable', { backoff: { firstMs: 100, maxMs: 100, jitter: 0 } });
  await expect(run(5, { deadline: Date.UTC(2026, 0, 1) + 100 })).rejects.toThrow('down');
  expect(at).toEqual([0]);
});

test('the budget limits what may have arrived, and leaves what reached nobody alone', async () => {
  const budget = new RetryBudget({ reserve: 1 });
  const { at, run } = open('repeatable', { budget });
  await expect(run(9)).rejects.toThrow('down');
  expect(at).toHaveLength(2);
  expect(budget.state).toEqual({ status: 'spent' });
  expect(await open('never-sent', { budget }).run(2)).toBe('answer');
});

test('whoever stops waiting ends the retries', async () => {
  const { at, retry, run } = open('repeatable', { backoff: { firstMs: 1_000, maxMs: 1_000, jitter: 0 } });
  const client = new AbortController();
  const call = { deadline: Infinity, signal: client.signal };
  const running = run(1, call);
  await new Promise(setImmediate);
  expect(retry.state).toEqual({ status: 'pausing', calls: 1 });
  client.abort();
  await expect(running).rejects.toThrow('down');
  expect(at).toEqual([0]);
});

test('whatever comes of them, calls have no more attempts than they may, in time, and within the budget', async () => {
  const verdicts = fc.array(fc.constantFrom<Verdict>('final', 'repeatable', 'never-sent'), { maxLength: 6 });
  const calls = fc.array(fc.record({ verdicts, maxWaitMs: fc.nat(100), pauseMs: fc.nat(20) }), { maxLength: 30 });
  await fc.assert(
    fc.property(calls, fc.integer({ min: 1, max: 5 }), fc.nat(5), async (happened, attempts, reserve) => {
      const clock = new VirtualClock();
      const judge = (outcome: Outcome) =>
        outcome.status === 'rejected' ? ((outcome.reason as Error).message as Verdict) : 'final';
      const budget = new RetryBudget({ reserve });
      const backoff = { firstMs: 10, maxMs: 40 };
      const retry = new Retry({ clock, random: seededRandom(1), judge, attempts, budget, backoff });
      let repeated = 0;
      const running = happened.map(async ({ verdicts, maxWaitMs, pauseMs }) => {
        await clock.sleep(pauseMs);
        const deadline = clock.now() + maxWaitMs;
        let made = 0;
        const operation = () => {
          if (made > 0) expect(clock.now()).toBeLessThan(deadline);
          if (made > 0) expect(verdicts[made - 1]).not.toBe('final');
          if (verdicts[made - 1] === 'repeatable') repeated += 1;
          const verdict = verdicts[made];
          made += 1;
          return verdict ? Promise.reject(new Error(verdict)) : Promise.resolve('answer');
        };
        budget.earn();
        const result = await retry.run(operation, { deadline }).catch((error: Error) => error.message);
        expect(result).toBe(verdicts[made - 1] ?? 'answer');
        expect(made).toBeLessThanOrEqual(attempts);
      });
      await Promise.all(running);
      expect(repeated).toBeLessThanOrEqual(reserve + 0.2 * happened.length + 1e-9);
      expect(retry.state).toEqual({ status: 'idle' });
    }),
    { seed: 1, numRuns: 100 },
  );
});
