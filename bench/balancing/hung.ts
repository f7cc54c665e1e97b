import { setTimeout as sleep } from 'node:timers/promises';
import { percentile } from '@tradewind/run/os/percentile.ts';
import type { Benchmark } from '../benchmark.ts';
import { processTreeUsage } from '../embedded/process-usage.ts';
import { latencyPicture, type Series } from './latency-picture.ts';
import { Clients, failed, now, type Answer } from './load.ts';
import { startGateway } from './proxies/gateway.ts';
import type { Proxy, ProxyOptions } from './proxies/proxy.ts';
import { add, compare, type Found } from './rows.ts';
import { OURS, withScratch, type Scratch } from './sides.ts';
import { anonymous } from './standing.ts';
import { startReplicas, type Replica } from './upstream/replica.ts';

const FULL = { beforeMs: 5_000, duringMs: 20_000 };
const SHORT = { beforeMs: 500, duringMs: 1_500 };
const PER_SECOND = { hung: 300, listing: 100 };
const WITHOUT = 'without its limit for each service';

/** Measures whether the gateway still serves other services, and stays small, while one service never answers. */
export const hung: Benchmark = ({ short, say }) =>
  withScratch(async (scratch) => {
    const phases = short ? SHORT : FULL;
    const found = { p99: new Map(), failed: new Map(), inFlight: new Map(), memory: new Map() } satisfies Record<
      string,
      Found
    >;
    const series: Series[] = [];
    for (const [name, start] of Object.entries({ [OURS]: startGateway, [WITHOUT]: startGatewayWithoutLimit })) {
      const { before, during, at, inFlight, megabytes } = await run(start, phases, scratch);
      const p99 = [before, during].map((answers) =>
        percentile(
          answers.map(({ ms }) => ms),
          0.99,
        ),
      );
      say(`  ${name}: listing orders p99 ${p99.map((each) => each.toFixed(1)).join(' → ')} ms`);
      add(found.p99, name, (p99[1] ?? NaN) / (p99[0] ?? NaN));
      add(found.failed, name, (100 * during.filter(failed).length) / during.length);
      add(found.inFlight, name, inFlight);
      add(found.memory, name, megabytes);
      series.push({ side: name, event: 'listing orders', at, answers: [...before, ...during] });
    }
    return {
      title: 'A service hangs',
      method: method(phases),
      runs: 1,
      rows: [
        ...compare(
          { what: 'another service: p99, of that before', unit: '×', better: 'lower', goal: { atMost: 1.1 } },
          found.p99,
        ),
        ...compare({ what: 'another service: failed', unit: '%', better: 'lower', goal: { atMost: 0 } }, found.failed),
        ...compare(
          { what: 'requests in flight for the hung one, at most', unit: 'requests', better: 'lower' },
          found.inFlight,
        ),
        ...compare({ what: 'memory that the gateway takes for it', unit: 'MB', better: 'lower' }, found.memory),
      ],
      pictures: [
        latencyPicture(
          'balancing-hung',
          'Latency of requests for one service while another one hangs, with and without a limit for each service',
          series,
        ),
      ],
      limits:
        'Requests for the hung service wait until their deadline, up to the limit of that service; the others are refused at once.',
    };
  });

type Start = (options: ProxyOptions & { others: { ORDER_HISTORY_URL: Replica[] } }) => Promise<Proxy>;

async function run(start: Start, { beforeMs, duringMs }: typeof FULL, { folder, issuer }: Scratch) {
  const behaviour = { workers: 1_000, serviceMs: 5 };
  const [replicas, listing] = await Promise.all([startReplicas(3, behaviour), startReplicas(3, behaviour)]);
  const proxy = await start({ replicas, folder, others: { ORDER_HISTORY_URL: listing } });
  const clients = new Clients(proxy.origin, 10_000);
  const headers = { authorization: `Bearer ${await issuer.issue({ customer: 'c-1' })}` };
  const list = (forMs: number) => clients.sendAtRate(PER_SECOND.listing, forMs, () => ({ path: '/orders', headers }));
  const ask = (forMs: number) => clients.sendAtRate(PER_SECOND.hung, forMs, () => ({ ...anonymous(), headers }));
  const memory = () => processTreeUsage([proxy.pid]).megabytes;
  try {
    await Promise.all([list(beforeMs), ask(beforeMs)]); // This first round warms the gateway up.
    const [before] = await Promise.all([list(beforeMs), ask(beforeMs)]);
    for (const replica of replicas) replica.change({ mode: 'silent' });
    const [at, megabytes] = [now(), memory()];
    const asked = ask(duringMs);
    const watched = sleep(duringMs - 200).then(memory);
    const during = await list(duringMs);
    return {
      before,
      during,
      at,
      inFlight: mostInFlight(await asked),
      megabytes: Math.max(0, (await watched) - megabytes),
    };
  } finally {
    await clients.close();
    await proxy.stop();
    await Promise.all([...replicas, ...listing].map((replica) => replica.stop()));
  }
}

/** Returns the largest number of the clients' requests that were in flight at once. */
function mostInFlight(answers: Answer[]): number {
  const changes = answers.flatMap(({ at, ms }) => [
    { at, by: 1 },
    { at: at + ms, by: -1 },
  ]);
  let [current, most] = [0, 0];
  for (const { by } of changes.sort((one, other) => one.at - other.at)) most = Math.max(most, (current += by));
  return most;
}

const startGatewayWithoutLimit: Start = (options) =>
  startGateway({ ...options, settings: { SERVICE_IN_FLIGHT: '1000000' } });

const method = ({ duringMs }: typeof FULL) =>
  `${PER_SECOND.hung} requests a second go to a service whose three replicas take them and never answer, for ${duringMs / 1_000} s; ${PER_SECOND.listing} a second list orders, which another service answers within 5 ms. ` +
  'All come from one caller, since the shares of callers would protect a second one on both sides. ' +
  'No client tries again; the deadline of a request is 10 s. The gateway handles 1,000 requests at a time (`IN_FLIGHT`), of which one service gets nine tenths; the other side has no such limit for a service.';
