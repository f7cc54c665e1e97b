import { setTimeout as sleep } from 'node:timers/promises';
import type { OrderView } from '@tradewind/shop/demo/outcomes.ts';
import { Client } from '../../test/bed/client.ts';
import { startLoad } from '../../test/bed/load.ts';
import type { Benchmark } from '../benchmark.ts';
import { barPicture, compare, describeLedgers, middle, toBars, toRow } from './comparison.ts';
import { FAULTS, type Fault } from './shop/faults.ts';
import { HEADROOM_MB, LIVENESS_MS, signalAndSupervise } from './supervise.ts';
import { processOf } from './topology.ts';
import { inTurns, onBoth, SMALL_ORDER, turnsOf, type Trial } from './trial.ts';

const PER_SECOND = 5;
const READS = { 'read a product': `/products/${SMALL_ORDER.productId}`, 'list orders': '/orders?limit=5' };
const PLACE = 'place an order';
const CONFIRM = 'get an order confirmed';
const ACTIVITIES = [...Object.keys(READS), PLACE, CONFIRM];

/** One turn's results: the longest time without a success in seconds, by fault and by client activity. */
type Turn = Record<string, Record<string, number>>;

/** Measures what clients cannot do, and for how long, after a programming error in payments. */
export const errors: Benchmark = async (options) => {
  const sides = await onBoth(options, measureSide);
  const turns = { monolith: sides.monolith.measured, services: sides.services.measured };
  const gap = (fault: string, activity: string) =>
    compare(turns, { what: `${fault}: ${activity}`, unit: 's', noRatio }, (turn) => turn[fault]?.[activity] ?? NaN);
  const all = FAULTS.flatMap(({ name }) => ACTIVITIES.map((activity) => ({ name, activity, ...gap(name, activity) })));
  const [placing, confirming] = [gap('uncaught exception', PLACE), gap('uncaught exception', CONFIRM)];
  return {
    title: 'Three programming errors in payments',
    finding:
      `After an uncaught exception, the monolith accepts no order for ${middle(placing.monolith)} s, and the services for ${middle(placing.services)} s. ` +
      `It confirms none for ${middle(confirming.monolith)} s, and the services for ${middle(confirming.services)} s.`,
    method: `${method} ${describeLedgers(sides)}`,
    limits,
    runs: turnsOf(options),
    rows: all.map(toRow),
    pictures: [
      barPicture({
        name: 'topologies-errors',
        alt: 'The longest time in which clients could not read, place an order or get one confirmed, for each error',
        columns: FAULTS.length,
        sharedAxis: 'longest time without success, s',
        bars: all.flatMap((each) => toBars(each, each.name, each.activity)),
      }),
    ],
  };
};

async function measureSide(trial: Trial): Promise<Turn[]> {
  const stop = trial.orders.start(2 * PER_SECOND, () => SMALL_ORDER);
  await sleep(trial.short ? 1_000 : 5_000);
  await stop();
  await trial.settle();
  return inTurns(trial, async () => {
    const turn: Turn = {};
    for (const fault of FAULTS) turn[fault.name] = await measureFault(trial, fault);
    return turn;
  });
}

async function measureFault(trial: Trial, { signal }: Fault): Promise<Record<string, number>> {
  const { orders, topology } = trial;
  const since = new Date().toISOString();
  const reading = startReading(trial);
  const stopPlacing = orders.start(PER_SECOND, () => SMALL_ORDER);
  await sleep(1_000);
  const from = Date.now();
  try {
    await signalAndSupervise(processOf(topology, 'payments'), signal);
    // The fault is over when as many orders have settled as were placed during it, and those of a further second.
    await trial.settle(trial.acknowledged().length + PER_SECOND);
  } finally {
    await reading.stop();
  }
  const to = Date.now();
  await stopPlacing();
  await trial.settle();
  const confirmed = await orders.list<OrderView>(`/orders?status=confirmed&placedAfter=${since}`);
  const successes = {
    ...reading.successes,
    [PLACE]: [...orders.accepted.values()].map(({ at }) => Date.now() - (performance.now() - at)),
    [CONFIRM]: confirmed.map(({ settledAt = '' }) => Date.parse(settledAt)),
  };
  return Object.fromEntries(
    Object.entries(successes).map(([activity, times]) => [activity, longestGap(times, from, to) / 1_000]),
  );
}

/** Sends each of `READS` at a fixed rate and without retries, and notes when each succeeded. */
function startReading({ topology, token }: Trial) {
  const client = new Client({ origin: () => topology.origin, token, retryForMs: 0 });
  const successes: Record<string, number[]> = Object.fromEntries(Object.keys(READS).map((name) => [name, []]));
  const stops = Object.entries(READS).map(([name, path]) =>
    startLoad({ perSecond: PER_SECOND }, async () => (await client.send(path)).ok && successes[name]?.push(Date.now())),
  );
  return { successes, stop: () => Promise.all([...stops.map((stop) => stop()), client.close()]) };
}

/** Returns the longest part of an interval that holds none of these times. */
function longestGap(times: number[], from: number, to: number): number {
  const marks = [from, ...times.filter((at) => at > from && at < to).sort((a, b) => a - b), to];
  return Math.max(...marks.slice(1).map((at, index) => at - (marks[index] ?? at)));
}

const noRatio = 'These times depend on the liveness probe, on the memory limit, and on how often clients try.';

const method =
  'The benchmark adds a module to payments that throws an exception, leaks up to 160 MB a second, or loops for ever when it gets a signal. ' +
  `One supervisor serves both sides. It kills a process that has not answered its liveness probe for ${LIVENESS_MS / 1_000} s or has grown by ${HEADROOM_MB} MB, ` +
  'and starts it again at once. PostgreSQL and the brokers go on. ' +
  `Clients try each activity ${PER_SECOND} times a second. A figure is the longest time without a success, so about ${1 / PER_SECOND} s means no interruption.`;

const limits =
  'Each side has one process of everything, and a second replica would help either side, unless the same input ends both replicas. ' +
  'The chart’s liveness probe waits about 30 s, so a busy loop lasts that much longer on Kubernetes. ' +
  'The monolith’s start loads all services and bundles the console. A new process may have to wait until the leases of the dead one have run out. ' +
  'An error in the gateway would reach all clients of the services too.';
