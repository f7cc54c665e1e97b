import { setTimeout as sleep } from 'node:timers/promises';
import * as cockatiel from 'cockatiel';
import Opossum from 'opossum';
import type { Benchmark } from '../benchmark.ts';
import { atRate, Clients, now, type Answer } from './load.ts';
import { startGateway } from './proxies/gateway.ts';
import { rates, ratesPicture } from './rates-picture.ts';
import { add, compare, type Found } from './rows.ts';
import { OURS, withScratch } from './sides.ts';
import { anonymous, withStanding, type Standing } from './standing.ts';
import { startReplicas, type Replica } from './upstream/replica.ts';

const FULL = { beforeMs: 2_000, failingMs: 10_000, afterMs: 8_000 };
const SHORT = { beforeMs: 500, failingMs: 1_500, afterMs: 1_000 };
const PER_SECOND = 200;
const BEHAVIOUR = { workers: 1_000, serviceMs: 5 };

/** The gateway's breaker limits, which all sides use. */
const LIMITS = { windowMs: 2_000, minCalls: 20, failureRate: 0.95, openMs: 500 };

/** One contestant of the benchmark: a caller with a circuit breaker, and the three replicas that it calls. */
interface Side {
  name: string;
  replicas: Replica[];
  send(due: number): Promise<Answer>;
}

/** Measures how many requests a service still gets while it fails for ten seconds. */
export const breaker: Benchmark = ({ short }) =>
  withScratch(({ folder }) =>
    withStanding([{ name: OURS, start: startGateway, folder, behaviour: BEHAVIOUR }], async ([gateway]) => {
      const phases = short ? SHORT : FULL;
      const peers = [await guarded('cockatiel', withCockatiel), await guarded('opossum', withOpossum)];
      const ours = gateway && { ...gateway, send: sendBy(gateway) };
      const found = { seen: new Map(), opened: new Map(), closed: new Map() } satisfies Record<string, Found>;
      const series = [];
      try {
        for (const side of [...(ours ? [ours] : []), ...peers]) {
          const { begun, failing, well, answers, seen } = await run(side, phases);
          const during = seen.filter((at) => at >= failing && at < well);
          const refused = answers.filter(({ at, status }) => at >= well && status !== 200);
          add(found.seen, side.name, during.length);
          add(found.opened, side.name, lastBeforePause(during, failing) - failing);
          add(found.closed, side.name, Math.max(0, ...refused.map(({ at }) => at - well)));
          series.push({ label: side.name, values: rates(seen, begun) });
        }
      } finally {
        for (const peer of peers) await peer.stop();
      }
      return {
        title: 'A service fails',
        method: method(phases),
        runs: 1,
        rows: [
          ...compare(
            {
              what: `requests that it gets while it fails, of ${(PER_SECOND * phases.failingMs) / 1_000}`,
              unit: 'requests',
              better: 'lower',
            },
            found.seen,
          ),
          ...compare(
            { what: 'from the first failure until the breaker is open', unit: 'ms', better: 'lower' },
            found.opened,
          ),
          ...compare({ what: 'from its recovery until the last refusal', unit: 'ms', better: 'lower' }, found.closed),
        ],
        pictures: [
          ratesPicture('balancing-breaker', {
            alt: 'Requests a second that reach a service before, while and after it fails',
            title: 'requests a second that reach the service',
            series,
          }),
        ],
        limits:
          'When the service is well again, the breaker is closed by its next probes. It waits longer from one to the next, and so may cockatiel; the longer an outage, the later its end is seen.',
      };
    }),
  );

const sendBy =
  ({ clients }: Standing) =>
  (due: number) =>
    clients.send(anonymous(), due);

async function run({ replicas, send }: Side, { beforeMs, failingMs, afterMs }: typeof FULL) {
  await Promise.all(replicas.map((replica) => replica.seen()));
  const begun = now();
  const load = atRate({ perSecond: PER_SECOND, forMs: beforeMs + failingMs + afterMs }, (_, due) => send(due));
  await sleep(beforeMs);
  const failing = now();
  for (const replica of replicas) replica.change({ mode: 'failing' });
  await sleep(failingMs);
  const well = now();
  for (const replica of replicas) replica.change({ mode: 'well' });
  const answers = await load;
  const seen = (await Promise.all(replicas.map((replica) => replica.seen()))).flat().sort((one, other) => one - other);
  return { begun, failing, well, answers, seen };
}

/**
 * Returns the time of the last request before the first long gap between requests, which shows that the breaker opened.
 */
function lastBeforePause(times: number[], since: number): number {
  const pause = 20_000 / PER_SECOND;
  return times.find((at, index) => (times[index + 1] ?? Infinity) - at > pause) ?? since;
}

type Guard = (send: () => Promise<Answer>) => () => Promise<Answer>;

/** Builds a caller that does its own round robin over the replicas, behind a library's breaker. */
async function guarded(name: string, guard: Guard): Promise<Side & { stop(): Promise<void> }> {
  const replicas = await startReplicas(3, BEHAVIOUR);
  const clients = replicas.map(({ origin }) => new Clients(origin));
  let turn = 0;
  const call = guard(async () => {
    const answer = await clients[turn++ % clients.length]?.send(anonymous());
    if (answer?.status !== 200) throw new Error('the service failed');
    return answer;
  });
  return {
    name,
    replicas,
    send: (at) => call().catch(() => ({ at, ms: now() - at, status: 503, replica: '' })),
    async stop() {
      await Promise.all(clients.map((each) => each.close()));
      await Promise.all(replicas.map((replica) => replica.stop()));
    },
  };
}

const withCockatiel: Guard = (send) => {
  const policy = cockatiel.circuitBreaker(cockatiel.handleAll, {
    halfOpenAfter: LIMITS.openMs,
    breaker: new cockatiel.SamplingBreaker({ threshold: LIMITS.failureRate, duration: LIMITS.windowMs }),
  });
  return () => policy.execute(send);
};

const withOpossum: Guard = (send) => {
  const policy = new Opossum(send, {
    errorThresholdPercentage: 100 * LIMITS.failureRate,
    rollingCountTimeout: LIMITS.windowMs,
    resetTimeout: LIMITS.openMs,
    volumeThreshold: LIMITS.minCalls,
  });
  return () => policy.fire();
};

const method = ({ failingMs }: typeof FULL) =>
  `${PER_SECOND} requests a second for a service of three replicas, which all answer 503 for ${failingMs / 1_000} s. Ours is the gateway; cockatiel and opossum stand in a ` +
  `process that calls the replicas itself. All breakers open when 95 % of the calls in ${LIMITS.windowMs / 1_000} s failed, and try again after ${LIMITS.openMs / 1_000} s.`;
