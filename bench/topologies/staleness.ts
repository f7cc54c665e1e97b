import { setTimeout as sleep } from 'node:timers/promises';
import { percentile } from '@tradewind/run/os/percentile.ts';
import { startLoad } from '../../test/bed/load.ts';
import type { Benchmark } from '../benchmark.ts';
import { barPicture, compare, describeLedgers, middle, toBars, toRow } from './comparison.ts';
import { signalAndSupervise } from './supervise.ts';
import { processOf } from './topology.ts';
import { FULL_LOAD, inTurns, onBoth, SMALL_ORDER, turnsOf, type Trial } from './trial.ts';

const LONG = { warmUpMs: 10_000, loadMs: 6_000, restingOrders: 12 };
const SHORT = { warmUpMs: 1_000, loadMs: 2_000, restingOrders: 3 };
/** Under full load, the delay is measured for one in this many orders. */
const WATCH_EVERY = 5;
const FAILURE_EVERY_MS = 200;

/** The median and the greatest delay of one turn, in ms. */
interface Delays {
  p50: number;
  max: number;
}

/** Measures how long after its acknowledgement an order is in the read model. */
export const staleness: Benchmark = async (options) => {
  const sides = await onBoth(options, measureSide);
  const of = (state: keyof typeof sides.monolith.measured, what: string, statistic: keyof Delays) =>
    compare(
      { monolith: sides.monolith.measured[state], services: sides.services.measured[state] },
      { what, unit: 'ms' },
      (delays) => delays[statistic],
    );
  const rest = of('rest', 'at rest: staleness, p50', 'p50');
  const full = of('full', 'full load: staleness, p50', 'p50');
  const failure = of('failure', 'after a kill: staleness, longest', 'max');
  const all = [
    rest,
    of('rest', 'at rest: staleness, longest', 'max'),
    full,
    of('full', 'full load: staleness, longest', 'max'),
  ];
  return {
    title: 'From an acknowledged order to its view',
    finding:
      `As services, the view shows an order after ${middle(rest.services)} ms at rest, ${middle(full.services)} ms at full load, and up to ${middle(failure.services)} ms after a kill. ` +
      `The monolith takes ${middle(rest.monolith)}, ${middle(full.monolith)} and ${middle(failure.monolith)} ms.`,
    method: `${method} ${describeLedgers(sides)}`,
    limits,
    runs: turnsOf(options),
    rows: [...all, failure].map(toRow),
    pictures: [
      barPicture({
        name: 'topologies-staleness',
        alt: 'The time until the read model has an acknowledged order: at rest, at full load and after a kill',
        columns: 3,
        bars: [rest, full, failure].flatMap((each) => toBars(each, `${each.what} (ms)`)),
      }),
    ],
  };
};

async function measureSide(trial: Trial) {
  const full = await measureFullLoad(trial);
  const rest = await inTurns(trial, () => measureRest(trial));
  return { full, rest, failure: await inTurns(trial, () => measureFailure(trial)) };
}

async function measureFullLoad(trial: Trial): Promise<Delays[]> {
  const { warmUpMs, loadMs } = trial.short ? SHORT : LONG;
  let watched: Promise<number>[] = [];
  let placed = 0;
  const load = await trial.prepareLoad((orderId) => {
    if (placed++ % WATCH_EVERY === 0) watched.push(forLater(timeUntilShown(trial, orderId)));
  });
  await load.runFor(warmUpMs, FULL_LOAD);
  const turns = await inTurns(trial, async () => {
    watched = [];
    await load.runFor(loadMs, FULL_LOAD);
    return toDelays(await Promise.all(watched));
  });
  await load.drain(60_000);
  return turns;
}

async function measureRest(trial: Trial): Promise<Delays> {
  const times: number[] = [];
  while (times.length < (trial.short ? SHORT : LONG).restingOrders) {
    await sleep(100);
    times.push(await placeAndWatch(trial));
    await trial.settle();
  }
  return toDelays(times);
}

async function measureFailure(trial: Trial): Promise<Delays> {
  const stopLoad = startLoad({ perSecond: 1_000 / FAILURE_EVERY_MS }, () => placeAndWatch(trial));
  await sleep(1_000);
  await signalAndSupervise(processOf(trial.topology, 'order-history'), 'SIGKILL');
  await sleep(1_000);
  const times = await stopLoad();
  await trial.settle();
  return toDelays(times);
}

async function placeAndWatch(trial: Trial): Promise<number> {
  return timeUntilShown(trial, (await trial.orders.place(SMALL_ORDER)).orderId);
}

/**
 * Times how long an order takes to appear in the view. `minVersion` makes order-history wait for its view instead of
 * asking the orders service.
 */
async function timeUntilShown({ orders }: Trial, orderId: string): Promise<number> {
  const begun = performance.now();
  await orders.client.call(`/orders/${orderId}?minVersion=1`);
  return performance.now() - begun;
}

/** Keeps a rejection from ending the process before the promise is awaited. */
function forLater<Value>(promise: Promise<Value>): Promise<Value> {
  promise.catch(() => undefined);
  return promise;
}

const toDelays = (times: number[]): Delays => ({ p50: percentile(times, 0.5), max: percentile(times, 1) });

const method =
  'As soon as an order is acknowledged, a client asks for it with `minVersion`, which only the read model can answer. Staleness is the time until that answer. ' +
  `At rest, ${LONG.restingOrders} orders a turn come one by one. Full load is ${FULL_LOAD.window} orders in flight, of which every ${WATCH_EVERY}th is watched, for ${LONG.loadMs / 1_000} s a turn. ` +
  `For the failure, the process that runs order-history is killed and started again at once, while ${1_000 / FAILURE_EVERY_MS} orders a second come.`;

const limits =
  'Each time includes one read through the gateway, and after a kill the gateway’s health checks and up to half a second between a client’s tries. ' +
  'Full load is another rate on each side. A monolith that is down accepts no orders, and that time does not count as staleness. ' +
  'The monolith has the same read model, so it is eventually consistent too. A plain `GET /orders/ID` asks orders for what the view lacks; lists and counts show the view as it is.';
