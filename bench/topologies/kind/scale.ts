import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import type { Benchmark } from '../../benchmark.ts';
import { prepareLoad, type ClosedLoopLoad } from '../../embedded/closed-loop-load.ts';
import { figure, listed } from '../../pages/figures.ts';
import { row, type BenchmarkRow } from '../../result.ts';
import { median, valuesOf } from '../../statistics.ts';
import { startCpuMeter, startMachineMeter } from './cpu-of-pods.ts';
import { CHECKOUT } from './images.ts';
import { ledgerRow, withInstallation, type Installation, type Shop } from './installation.ts';
import { MONOLITH, MONOLITH_MILLICORES, startMonolith } from './monolith.ts';
import { barPanels, podsLabel } from './picture.ts';
import { smallLimit } from './workload.ts';

/** The service that takes the most CPU for an order. */
const SERVICE = 'orders';
/** The sizes descend, so that all pods have compiled their code before the first measurement. */
const SIZES = [4, 2, 1];
const MOST_PODS = Math.max(...SIZES);
/** Pods that serve no order, and whose CPU the monolith therefore does not get. */
const BYSTANDERS = ['console', 'collector'];
/** The orders in flight grow with the pods, so that each pod works on batches of the same size. */
const IN_FLIGHT_PER_POD = 32;
const DRAIN_WITHIN_MS = 180_000;

interface Timing {
  /** The load without a CPU limit, in which the code is compiled. */
  warmUpMs: number;
  /** The load after each change of size, which does not count. */
  leadMs: number;
  turnMs: number;
  turns: number;
}

/** The monolith's turns are shorter, since it settles many more orders in a second. */
const FULL = {
  services: { warmUpMs: 75_000, leadMs: 10_000, turnMs: 20_000, turns: 3 },
  monolith: { warmUpMs: 20_000, leadMs: 3_000, turnMs: 6_000, turns: 3 },
};
const SHORT = {
  services: { warmUpMs: 10_000, leadMs: 4_000, turnMs: 8_000, turns: 1 },
  monolith: { warmUpMs: 2_000, leadMs: 1_000, turnMs: 2_000, turns: 1 },
};

interface Turn {
  perSecond: number;
  /** The CPU of the pods that serve orders, in millicores, and the part of it that the limited service used. */
  millicores: number;
  limitedMillicores: number;
  /** How busy all processors of the machine were, in percent. */
  machine: number;
}

interface Size {
  pods: number;
  /** The CPU of the limited service without any load. */
  idleMillicores: number;
  services: Turn[];
  monolith: Turn[];
}

interface Measurement {
  sizes: Size[];
  /** The turns of the most pods with no more orders in flight than a single pod has. */
  withoutMoreLoad: Turn[];
  ledgers: CheckResult[];
}

/** Measures the rate of orders with 1, 2 and 4 pods of the service that limits it, beside the monolith. */
export const scale: Benchmark = ({ short, say }) => {
  const [limit, timing] = [smallLimit(), short ? SHORT : FULL];
  return withInstallation(say, async (installation) => {
    return report(await measure(installation, limit, timing), { limit, timing });
  });
};

async function measure(installation: Installation, limit: number, timing: typeof FULL): Promise<Measurement> {
  const { cluster, services, say } = installation;
  const monolith = await startMonolith(installation, CHECKOUT);
  const workload = await installation.borrow(SERVICE);
  say(`starting ${MOST_PODS} pods of ${SERVICE}, and warming both sides up`);
  await workload.startAnew(MOST_PODS, limit);
  const [ours, theirs] = [
    await warmUp(installation, services, timing.services),
    await warmUp(installation, monolith, timing.monolith),
  ];
  await workload.limitCpu(limit);
  const withoutMoreLoad = await takeTurns(cluster, ours, { ...timing.services, window: IN_FLIGHT_PER_POD });
  say(`${podsLabel(MOST_PODS)} with the load of one: ${describe(withoutMoreLoad)}`);
  const sizes: Size[] = [];
  for (const pods of SIZES) {
    await workload.scale(pods);
    const window = pods * IN_FLIGHT_PER_POD;
    const turns = await takeTurns(cluster, ours, { ...timing.services, window });
    say(`${podsLabel(pods)}: ${describe(turns)}; ${SERVICE} used ${figure(median(turns, 'limitedMillicores'))}m`);
    const idleMillicores = await measureIdle(cluster, timing.services);
    await monolith.workload.limitCpu(Math.max(MONOLITH_MILLICORES, 10 * Math.round(median(turns, 'millicores') / 10)));
    const beside = await takeTurns(monolith.cluster, theirs, { ...timing.monolith, window });
    say(`the monolith: ${describe(beside)}`);
    sizes.unshift({ pods, idleMillicores, services: turns, monolith: beside });
  }
  say('checking the ledgers');
  const placed = ({ settled }: ClosedLoopLoad) =>
    Array.from({ length: settled }, (_, n) => `${installation.run}-${n + 1}`);
  return {
    sizes,
    withoutMoreLoad,
    ledgers: [await services.checkLedger(placed(ours)), await monolith.checkLedger(placed(theirs))],
  };
}

async function warmUp({ run, signal }: Installation, { client }: Shop, { warmUpMs }: Timing): Promise<ClosedLoopLoad> {
  signal.throwIfAborted();
  const load = await prepareLoad({ client, run, seed: 1, products: 100, customers: 50 });
  // The full load on pods that have compiled nothing makes a small machine miss its probes.
  for (const share of [0.1, 0.25, 1])
    await load.runFor(warmUpMs / 3, { window: Math.ceil(share * MOST_PODS * IN_FLIGHT_PER_POD) });
  await load.drain(DRAIN_WITHIN_MS);
  return load;
}

async function takeTurns(
  cluster: Cluster,
  load: ClosedLoopLoad,
  { leadMs, turnMs, turns, window }: Timing & { window: number },
): Promise<Turn[]> {
  await load.runFor(leadMs, { window });
  const taken: Turn[] = [];
  while (taken.length < turns) {
    const readCpu = await underLoad(load, window, startCpuMeter(cluster));
    const [settledBefore, start, readMachine] = [load.settled, performance.now(), startMachineMeter()];
    await load.runFor(turnMs, { window });
    const perSecond = (1_000 * (load.settled - settledBefore)) / (performance.now() - start);
    const used = await underLoad(load, window, readCpu());
    taken.push({
      perSecond,
      machine: readMachine(),
      millicores: [...used].reduce((sum, [name, each]) => (BYSTANDERS.includes(name) ? sum : sum + each), 0),
      limitedMillicores: used.get(SERVICE) ?? 0,
    });
  }
  await load.drain(DRAIN_WITHIN_MS);
  return taken;
}

async function measureIdle(cluster: Cluster, { leadMs }: Timing): Promise<number> {
  await sleep(leadMs / 2);
  const readCpu = await startCpuMeter(cluster);
  await sleep(leadMs);
  return (await readCpu()).get(SERVICE) ?? 0;
}

/** Keeps the load going until some work has ended. */
async function underLoad<Result>(load: ClosedLoopLoad, window: number, work: Promise<Result>): Promise<Result> {
  let hasEnded = false;
  const end = () => (hasEnded = true);
  work.then(end, end);
  while (!hasEnded) await load.runFor(100, { window });
  return work;
}

const describe = (turns: Turn[]) =>
  `${turns.map(({ perSecond }) => figure(perSecond)).join(', ')} orders/s with ${figure(median(turns, 'millicores'))}m`;

function report(
  { sizes, withoutMoreLoad, ledgers }: Measurement,
  { limit, timing }: { limit: number; timing: typeof FULL },
) {
  const rates = sizes.map(({ services }) => median(services, 'perSecond'));
  const bars = (side: 'services' | 'monolith', prefix: string) =>
    sizes.map((size) => ({
      label: `${prefix}${podsLabel(size.pods)} of ${SERVICE}`,
      values: valuesOf(size[side], 'perSecond'),
      isMonolith: side === 'monolith',
    }));
  return {
    title: `1, 2 and 4 pods of ${SERVICE}, each limited to ${limit} millicores`,
    finding:
      `With 1, 2 and 4 small pods of ${SERVICE}, ${listed(rates)} orders settle in a second. ` +
      `Given the CPU that all services and servers used at each size, the monolith settles ${listed(sizes.map(({ monolith }) => median(monolith, 'perSecond')))}.`,
    method:
      `On a kind cluster, ${IN_FLIGHT_PER_POD} orders are in flight for each pod of ${SERVICE}. Four pods of ${SERVICE} warm up without a limit, ` +
      `get their limit in place, and are then reduced to two and to one. All other pods stay as they are, and the operator is stopped. ` +
      `At each size, the runs are consecutive spans of ${timing.services.turnMs / 1_000} s. Then the monolith gets the same load for spans of ` +
      `${timing.monolith.turnMs / 1_000} s. It is one pod with its PostgreSQL, limited to the CPU that the gateway, all services, Kafka, RabbitMQ and ` +
      `PostgreSQL have just used together. Efficiency is the rate of each pod, as a share of the rate of a single one.`,
    runs: timing.services.turns,
    rows: [
      ...rowsOf(sizes, limit),
      row({
        what: `Orders settled, ${podsLabel(MOST_PODS)} with only ${IN_FLIGHT_PER_POD} orders in flight`,
        unit: 'a second',
        better: 'higher',
        ours: valuesOf(withoutMoreLoad, 'perSecond'),
      }),
      ledgerRow(...ledgers),
    ],
    pictures: [
      barPanels(
        'topologies-scale',
        `Orders a second with 1, 2 and 4 pods of ${SERVICE}, and of the monolith with the same CPU`,
        [
          {
            title: 'orders settled a second',
            bars: [...bars('services', ''), ...bars('monolith', 'monolith, same CPU as with ')],
          },
        ],
      ),
    ],
    limits:
      `The limit is what makes ${SERVICE} the bottleneck, so the rates say nothing about what a cluster carries. ` +
      `Answers are partitioned by their senders’ keys, so those of a saga reach different pods, which load it again and share fewer commits: ` +
      `[the hotel as services](/bench/reports/orders.md#the-hotel-as-services) has the counts. Idle work takes about a quarter of so small a limit. The spans of one size differ by up to a factor of two, so the ratios are rough. ` +
      `The larger sizes are measured first, when less of the code is compiled. Kubernetes and the load, which comes through a ` +
      `port-forward, share the machine with the pods, so the monolith may not reach its limit. The services also send traces if the ` +
      `installation has them on, as that of \`make up\` does.`,
  };
}

function rowsOf(sizes: Size[], limit: number): BenchmarkRow[] {
  const single = median(sizes[0]?.services ?? [], 'perSecond');
  const beside = (what: string, unit: string, field: keyof Turn, more: { noRatio?: string } = {}) =>
    sizes.map(({ pods, services, monolith }) =>
      row({
        what: `${what}, ${podsLabel(pods)}`,
        unit,
        better: 'higher',
        ours: valuesOf(services, field),
        peer: { name: MONOLITH, values: valuesOf(monolith, field) },
        ...more,
      }),
    );
  const share = (what: string, { pods, services }: Size, field: keyof Turn, ofOnePod: number) =>
    row({
      what: `${what}, ${podsLabel(pods)}`,
      unit: '%',
      better: 'higher',
      ours: valuesOf(services, field).map((each) => (100 * each) / (pods * ofOnePod)),
    });
  const cost = (what: string, unit: string, of: (size: Size) => number[]) =>
    sizes.map((size) => row({ what: `${what}, ${podsLabel(size.pods)}`, unit, better: 'lower', ours: of(size) }));
  return [
    ...beside('Orders settled', 'a second', 'perSecond'),
    row({
      what: `Rate of ${podsLabel(MOST_PODS)} ÷ that of one`,
      unit: '×',
      better: 'higher',
      ours: valuesOf(sizes.at(-1)?.services ?? [], 'perSecond').map((rate) => rate / single),
      goal: { atLeast: 3 },
    }),
    ...sizes.slice(1).map((size) => share('Efficiency', size, 'perSecond', single)),
    ...sizes.map((size) => share(`CPU that ${SERVICE} uses of its limit`, size, 'limitedMillicores', limit)),
    ...cost(`CPU of ${SERVICE} when idle`, 'millicores', ({ idleMillicores }) => [idleMillicores]),
    ...cost(`CPU of ${SERVICE} for an order, beyond idle`, 'ms', ({ services, idleMillicores }) =>
      services.map(({ limitedMillicores, perSecond }) => (limitedMillicores - idleMillicores) / perSecond),
    ),
    ...cost('The machine is busy', '%', ({ services }) => valuesOf(services, 'machine')),
    ...beside('CPU of all pods', 'millicores', 'millicores', {
      noRatio: "The rows of CPU have none, since the monolith's CPU is limited to what the services used.",
    }),
  ];
}
