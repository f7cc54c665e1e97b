import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { Retry, type Verdict } from '@tradewind/resilience/retry.ts';
import { RetryBudget } from '@tradewind/resilience/retry-budget.ts';
import type { Outcome } from '@tradewind/resilience/policy.ts';
import type { Benchmark } from '../benchmark.ts';
import { atRate, now, type Answer } from './load.ts';
import { startGateway } from './proxies/gateway.ts';
import { rates, ratesPicture, type Rates } from './rates-picture.ts';
import { add, compare, type Found } from './rows.ts';
import { OURS, withScratch } from './sides.ts';
import { anonymous, withStanding, type Standing } from './standing.ts';

const FULL = { calmMs: 3_000, overloadMs: 10_000, runs: 3 };
const SHORT = { calmMs: 200, overloadMs: 800, runs: 1 };
const REPLICA = { workers: 2, serviceMs: 20 };
const CAPACITY = (3 * REPLICA.workers * 1_000) / REPLICA.serviceMs;
const ATTEMPTS = 4;
const TIMES = 3;
const WITHOUT = 'without the budget';

/** Measures a retry storm: too many requests, from clients that retry. */
export const storm: Benchmark = ({ short }) =>
  withScratch(async ({ folder }) => {
    const phases = short ? SHORT : FULL;
    const found: Found = new Map();
    let series: Rates[] = [];
    for (let run = 0; run < phases.runs; run += 1) {
      series = [];
      for (const [name, budget] of [
        [OURS, new RetryBudget()],
        [WITHOUT, new RetryBudget({ reserve: Infinity })],
      ] as const)
        await withStanding(
          [{ name, start: startGateway, folder, behaviour: REPLICA, capacity: REPLICA.workers }],
          async ([side]) => {
            if (!side) return;
            const { requests, sent, attempts, begun } = await load(side, budget, phases);
            add(found, name, sent / requests);
            series.push({ label: name === OURS ? 'with the budget' : name, values: rates(attempts, begun) });
          },
        );
    }
    return {
      title: 'Clients that try again',
      method: method(phases),
      runs: phases.runs,
      rows: compare(
        { what: 'attempts for each request, in an overload', unit: 'attempts', better: 'lower', goal: { atMost: 1.2 } },
        found,
      ),
      pictures: [
        ratesPicture('balancing-storm', {
          alt: 'Attempts a second in an overload, by clients with and without a retry budget',
          title: 'attempts a second',
          series,
          reference: { value: CAPACITY, label: 'capacity' },
        }),
      ],
      limits: `The budget: each request earns a fifth of a retry, and 50 may be spent at once. That reserve is why the goal is missed. Without the budget, each request is sent up to ${ATTEMPTS} times.`,
    };
  });

/** Runs the load in three phases: half of the capacity, an overload, and half of it again. */
async function load({ clients }: Standing, budget: RetryBudget, { calmMs, overloadMs }: typeof FULL) {
  const policy = new Retry({ clock, random, budget, attempts: ATTEMPTS, judge, retryAfter: () => undefined });
  const attempts: number[] = [];
  const begun = now();
  const send = () =>
    budget.run(
      (call) =>
        policy.run(() => {
          attempts.push(now());
          return clients.send(anonymous());
        }, call),
      { deadline: clock.now() + 5_000 },
    );
  await atRate({ perSecond: CAPACITY / 2, forMs: calmMs }, send);
  const calm = attempts.length;
  const results = await atRate({ perSecond: TIMES * CAPACITY, forMs: overloadMs }, send);
  const sent = attempts.length - calm;
  await atRate({ perSecond: CAPACITY / 2, forMs: calmMs }, send);
  return { requests: results.length, sent, attempts, begun };
}

function judge(outcome: Outcome): Verdict {
  return outcome.status === 'fulfilled' && (outcome.value as Answer).status === 200 ? 'final' : 'repeatable';
}

const method = ({ overloadMs }: typeof FULL) =>
  `${TIMES * CAPACITY} requests/s for ${overloadMs / 1_000} s, where the replicas behind the gateway answer ${CAPACITY}. The clients are those of packages/resilience, and send a refused request again after some 50, 100 and 200 ms, ` +
  'whatever `Retry-After` says; one side with the retry budget, the other without.';
