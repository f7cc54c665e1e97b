import { setTimeout as sleep } from 'node:timers/promises';
import { RetryingClient } from '@tradewind/client/client.ts';
import { percentile } from '@tradewind/run/os/percentile.ts';
import type { Attempt } from '@tradewind/shop/load/attempts.ts';
import { acknowledgedOrders } from '@tradewind/shop/load/load-run.ts';
import { OpenLoopLoad } from '@tradewind/shop/load/open-loop-load.ts';
import type { Benchmark } from '../../benchmark.ts';
import { figure, listed } from '../../pages/figures.ts';
import { row, type BenchmarkRow, type Measured } from '../../result.ts';
import { median, valuesOf } from '../../statistics.ts';
import { ledgerRow, withInstallation, type Installation, type Shop } from './installation.ts';
import { barPanels, podsLabel } from './picture.ts';
import { prepareSteadyLoad } from './steady-load.ts';
import { smallLimit } from './workload.ts';

const SERVICE = 'order-history';
/** The sizes descend, so that all pods have compiled their code before the first measurement. */
const SIZES = [3, 2, 1];
const READERS = 12;
const ORDERS_PER_SECOND = 4;
/** A write counts if it is acknowledged within this time. */
const PROMPT_MS = 1_000;
const PAUSE_AFTER_FAILURE_MS = 100;
const FULL = { warmUpMs: 25_000, leadMs: 5_000, turnMs: 10_000, turns: 3 };
const SHORT = { warmUpMs: 8_000, leadMs: 2_000, turnMs: 4_000, turns: 1 };

/** The reads of a span of time, whose ends are in epoch ms. */
interface Reading {
  from: number;
  to: number;
  readsPerSecond: number;
  failedReads: number;
}

interface Turn extends Reading {
  writesPerSecond: number;
  writeMs: number;
}

interface Size {
  pods: number;
  turns: Turn[];
}

/** Measures reads and writes with 1, 2 and 3 pods of the service that answers the reads. */
export const readReplicas: Benchmark = ({ short, say }) => {
  const [limit, timing] = [smallLimit(), short ? SHORT : FULL];
  return withInstallation(say, async (installation) => {
    const { sizes, acknowledged } = await measure(installation, limit, timing);
    installation.say('checking the ledger');
    const ledger = await installation.services.checkLedger(acknowledged);
    return report(sizes, ledgerRow(ledger), { limit, timing });
  });
};

async function measure(installation: Installation, limit: number, { warmUpMs, leadMs, turnMs, turns }: typeof FULL) {
  const { services, run, say } = installation;
  const workload = await installation.borrow(SERVICE);
  say(`starting ${Math.max(...SIZES)} pods of ${SERVICE}, and warming them up`);
  await workload.startAnew(Math.max(...SIZES), limit);
  const writes = new OpenLoopLoad({ ...(await prepareSteadyLoad(services, run)), run, perSecond: ORDERS_PER_SECOND });
  const readings: { pods: number; spans: Reading[] }[] = [];
  writes.start();
  try {
    await read(services, warmUpMs);
    await workload.limitCpu(limit);
    for (const pods of SIZES) {
      await workload.scale(pods);
      await read(services, leadMs);
      const spans: Reading[] = [];
      while (spans.length < turns) spans.push(await read(services, turnMs));
      say(`${podsLabel(pods)}: ${spans.map(({ readsPerSecond }) => figure(readsPerSecond)).join(', ')} reads/s`);
      readings.unshift({ pods, spans });
    }
  } finally {
    await writes.stop();
  }
  return {
    sizes: readings.map(({ pods, spans }) => ({ pods, turns: spans.map((span) => withWrites(span, writes.attempts)) })),
    acknowledged: acknowledgedOrders(writes),
  };
}

/** Lets each reader ask for the newest orders again and again, and counts the answers that come within `ms`. */
async function read({ origin, token }: Shop, ms: number): Promise<Reading> {
  const client = new RetryingClient({ origin, token, retryWindowMs: 0 });
  const from = Date.now();
  const to = from + ms;
  let [answered, failedReads] = [0, 0];
  const reader = async () => {
    while (Date.now() < to) {
      const reply = await client.send({ method: 'GET', path: '/orders?limit=20' }).catch(() => undefined);
      if (reply?.status !== 200) {
        failedReads += 1;
        await sleep(PAUSE_AFTER_FAILURE_MS);
      } else if (Date.now() <= to) answered += 1;
    }
  };
  await Promise.all(Array.from({ length: READERS }, reader));
  await client.close();
  return { from, to, readsPerSecond: (1_000 * answered) / ms, failedReads };
}

/** Adds the writes that began during a span. Their rate goes by their share, which the span's ends do not blur. */
function withWrites(span: Reading, attempts: Attempt[]): Turn {
  const times = attempts
    .filter(({ at }) => at >= span.from && at < span.to)
    .map(({ at, acknowledgedAt = Infinity }) => acknowledgedAt - at);
  const prompt = times.filter((ms) => ms <= PROMPT_MS).length;
  return { ...span, writesPerSecond: (ORDERS_PER_SECOND * prompt) / times.length, writeMs: percentile(times, 0.5) };
}

function report(sizes: Size[], ledger: BenchmarkRow, { limit, timing }: { limit: number; timing: typeof FULL }) {
  const [one] = sizes;
  const medians = (field: keyof Turn) => listed(sizes.map((size) => median(size.turns, field)));
  const rows = (field: keyof Turn, { what, ...rest }: Pick<Measured, 'what' | 'unit' | 'better'>) =>
    sizes.map((size) => row({ what: `${what}, ${podsLabel(size.pods)}`, ...rest, ours: valuesOf(size.turns, field) }));
  const bars = (field: keyof Turn) =>
    sizes.map((size) => ({ label: podsLabel(size.pods), values: valuesOf(size.turns, field) }));
  const writes = `Writes acknowledged within ${PROMPT_MS / 1_000} s`;
  const changes = sizes.slice(1).map((size) =>
    row({
      what: `Change of those writes from 1 pod to ${size.pods}, up or down`,
      unit: '%',
      better: 'lower',
      ours: valuesOf(size.turns, 'writesPerSecond').map(
        (each) => 100 * Math.abs(each / median(one?.turns ?? [], 'writesPerSecond') - 1),
      ),
      goal: { atMost: 5 },
    }),
  );
  return {
    title: `1 to 3 pods of ${SERVICE}, each limited to ${limit} millicores`,
    finding:
      `With 1, 2 and 3 small pods of ${SERVICE}, ${medians('readsPerSecond')} reads are answered a second. ` +
      `Of ${ORDERS_PER_SECOND} writes offered a second, ${medians('writesPerSecond')} are served, in ${medians('writeMs')} ms.`,
    method:
      `On a kind cluster, ${READERS} readers ask for the 20 newest orders, each as soon as it has its last answer. Meanwhile ` +
      `${ORDERS_PER_SECOND} orders are placed each second. Three pods of ${SERVICE} warm up without a limit, get their limit in place, ` +
      `and are then reduced to two and to one. All other pods stay as they are, and the operator is stopped. At each size, the runs are ` +
      `consecutive spans of ${timing.turnMs / 1_000} s.`,
    runs: timing.turns,
    rows: [
      ...rows('readsPerSecond', { what: 'Reads answered', unit: 'a second', better: 'higher' }),
      ...rows('failedReads', { what: 'Reads that failed', unit: 'in a run', better: 'lower' }),
      ...rows('writesPerSecond', { what: writes, unit: 'a second', better: 'higher' }),
      ...changes,
      ...rows('writeMs', { what: 'Median time until a write is acknowledged', unit: 'ms', better: 'lower' }),
      ledger,
    ],
    pictures: [
      barPanels('topologies-read-replicas', `Reads and writes with 1, 2 and 3 pods of ${SERVICE}`, [
        { title: 'reads answered a second', bars: bars('readsPerSecond') },
        { title: `${writes.toLowerCase()}, a second`, bars: bars('writesPerSecond') },
        { title: 'median time of a write, in ms', bars: bars('writeMs') },
      ]),
    ],
    limits:
      `Writes come at a steady rate, so this shows whether they are still served, not how many could be. Their time is the finer measure: ` +
      `reads and writes share the gateway, the PostgreSQL server and the machine's cores. The pods of ${SERVICE} also share the work of ` +
      `keeping the read model current, so each has more of its limit left for reads when there are more of them. ` +
      `The larger sizes are measured first, when less of the code is compiled. Consecutive spans differ less than two runs of the experiment do. ` +
      `More pods need spare CPU: on a machine that the cluster already fills, they take it from the writes.`,
  };
}
