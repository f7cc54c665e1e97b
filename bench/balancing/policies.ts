import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { AdaptiveLimit } from '@tradewind/resilience/adaptive-limit.ts';
import { Bulkhead } from '@tradewind/resilience/bulkhead.ts';
import { CircuitBreaker } from '@tradewind/resilience/circuit-breaker.ts';
import { Hedge } from '@tradewind/resilience/hedge.ts';
import { compose, type Policy } from '@tradewind/resilience/policy.ts';
import { Retry } from '@tradewind/resilience/retry.ts';
import { RetryBudget } from '@tradewind/resilience/retry-budget.ts';
import { Timeout } from '@tradewind/resilience/timeout.ts';
import * as cockatiel from 'cockatiel';
import Opossum from 'opossum';
import type { Benchmark } from '../benchmark.ts';
import { bars } from './bars.ts';
import { add, compare, type Found } from './rows.ts';
import { OURS } from './sides.ts';

const FULL = { runs: 9, calls: 200_000 };
const SHORT = { runs: 1, calls: 20_000 };

/** Measures the overhead that the policies add to a call that succeeds at once. */
export const policies: Benchmark = async ({ short, say }) => {
  const { runs, calls } = short ? SHORT : FULL;
  const same: Found = new Map();
  const all: Found = new Map();
  const stacks = { [OURS]: sameAsCockatiel(), cockatiel: cockatielStack(), opossum: opossumStack() };
  const whole = everything();
  for (let run = 0; run <= runs; run += 1) {
    const bare = await measure((operation) => operation(), calls);
    const found = new Map<string, number>();
    for (const [name, stack] of Object.entries(stacks)) found.set(name, (await measure(stack, calls)) - bare);
    const complete = (await measure(whole, calls)) - bare;
    if (run === 0) continue; // The first run only warms up.
    for (const [name, micros] of found) {
      add(same, name, micros);
      add(all, name, name === OURS ? complete : micros);
    }
    say(
      `  ${run}: all ${complete.toFixed(2)} µs, ${[...found].map(([name, each]) => `${name} ${each.toFixed(2)} µs`).join(', ')}`,
    );
  }
  const unit = 'µs';
  return {
    title: 'What the policies cost a call',
    method,
    runs,
    rows: [
      ...compare({ what: 'all policies composed, added to a call', unit, better: 'lower', goal: { atMost: 2 } }, all),
      ...compare({ what: 'timeout, bulkhead, breaker and retry, added to a call', unit, better: 'lower' }, same),
    ],
    pictures: [
      bars('balancing-policies', {
        alt: 'Microseconds that the policies of Tradewind, cockatiel and opossum add to a call',
        unit: 'µs added to a successful call',
        bars: {
          [`${OURS}, all`]: all.get(OURS) ?? [],
          [`${OURS}, the same four`]: same.get(OURS) ?? [],
          ...withoutOurs(same),
        },
      }),
    ],
    limits,
  };
};

const withoutOurs = (found: Found) => Object.fromEntries([...found].filter(([name]) => name !== OURS));

type Run = (operation: () => Promise<number>) => Promise<number>;

/** Measures the CPU time of a call in µs, so that other work on the machine does not count. */
async function measure(run: Run, calls: number): Promise<number> {
  let sum = 0;
  const operation = () => Promise.resolve(1);
  const begun = process.cpuUsage();
  for (let call = 0; call < calls; call += 1) sum += await run(operation);
  if (sum !== calls) throw new Error('a call was lost');
  const { user, system } = process.cpuUsage(begun);
  return (user + system) / calls;
}

const underDeadline =
  (policy: Policy): Run =>
  (operation) =>
    policy.run(operation, { deadline: clock.now() + 10_000 });

/** Composes all policies as packages/resilience/README.md does. */
function everything(): Run {
  const budget = new RetryBudget();
  return underDeadline(
    compose(
      new Timeout({ clock, ms: 2_000 }),
      new AdaptiveLimit({ clock }),
      new CircuitBreaker({ clock }),
      budget,
      new Retry({ clock, random, budget, judge: ({ status }) => (status === 'rejected' ? 'repeatable' : 'final') }),
      new Hedge({ clock, budget }),
    ),
  );
}

function sameAsCockatiel(): Run {
  return underDeadline(
    compose(
      new Timeout({ clock, ms: 2_000 }),
      new Bulkhead({ clock, limit: 100, queue: 50 }),
      new CircuitBreaker({ clock }),
      new Retry({ clock, random, judge: ({ status }) => (status === 'rejected' ? 'repeatable' : 'final') }),
    ),
  );
}

function cockatielStack(): Run {
  const policy = cockatiel.wrap(
    cockatiel.timeout(2_000, cockatiel.TimeoutStrategy.Aggressive),
    cockatiel.bulkhead(100, 50),
    cockatiel.circuitBreaker(cockatiel.handleAll, {
      halfOpenAfter: 1_000,
      breaker: new cockatiel.SamplingBreaker({ threshold: 0.5, duration: 10_000 }),
    }),
    cockatiel.retry(cockatiel.handleAll, { maxAttempts: 2, backoff: new cockatiel.ExponentialBackoff() }),
  );
  return (operation) => policy.execute(operation);
}

/** Builds the same stack with opossum, which has no retry. `capacity` is its bulkhead. */
function opossumStack(): Run {
  const breaker = new Opossum((operation: () => Promise<number>) => operation(), {
    timeout: 2_000,
    capacity: 100,
    errorThresholdPercentage: 50,
    rollingCountTimeout: 10_000,
  });
  breaker.on('close', () => undefined);
  return (operation) => breaker.fire(operation);
}

const method =
  'Calls that succeed at once, one after the other in one process; the CPU time of the same calls without policies is subtracted. Ours, all: timeout, ' +
  'adaptive limit, breaker, retry and hedging within one budget. cockatiel 4 wraps timeout, bulkhead, breaker and retry; opossum 10 has timeout, bulkhead ' +
  'and breaker, and no retry. All have the same limits.';

const limits =
  'A promise for each policy, and the clock, which those that measure or limit time read. Timers are shared by all calls of a policy.';
