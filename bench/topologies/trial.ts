import type { RetryingClient } from '@tradewind/client/client.ts';
import { countSettledOrders } from '@tradewind/shop/demo/count-settled-orders.ts';
import { Orders, type NewOrder } from '../../e2e/harness/orders.ts';
import { withBed } from '../../test/bed/bed.ts';
import { compileCache } from '../../test/harness/compile-cache.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import type { BenchmarkOptions } from '../benchmark.ts';
import { openClient, prepareLoad, type ClosedLoopLoad } from '../embedded/closed-loop-load.ts';
import { MONOLITH, startAsServices, startMonolith, type StartTopology, type Topology } from './topology.ts';

/** Clients give up after this time, so that a platform that never comes back ends the experiment. */
const GIVE_UP_MS = 600_000;
const SHOP = { seed: 1, products: 200, customers: 100 };

const RUN = 'load';
export const FULL_LOAD = { window: 80 };
export const SMALL_ORDER: NewOrder = { customerId: 'ada', productId: 'lantern', paymentMethod: 'card-ok' };

/** One side of an experiment: a running topology and its clients. */
export interface Trial extends BenchmarkOptions {
  topology: Topology;
  token: string;
  client: RetryingClient;
  /** Clients that place `SMALL_ORDER`, and try again until it is accepted. */
  orders: Orders;
  /**
   * Registers products and customers for the load of the other benchmarks. The clients in `orders` must be stopped
   * while that load runs.
   */
  prepareLoad(): Promise<ClosedLoopLoad>;
  /** Waits until the first `count` acknowledged orders have settled. By default it waits for all. */
  settle(count?: number): Promise<void>;
  acknowledged: () => string[];
}

export interface Sides<Value> {
  monolith: Value;
  services: Value;
}

/** What a trial has measured, and the number of acknowledged orders that the ledger found at its end. */
export interface Checked<Value> {
  measured: Value;
  acknowledged: number;
}

export const turnsOf = ({ short }: Pick<BenchmarkOptions, 'short'>): number => (short ? 1 : 3);

/** Measures each turn, one after the other, and prints what it found. */
export async function inTurns<Value>(options: BenchmarkOptions, measure: () => Promise<Value>): Promise<Value[]> {
  const found: Value[] = [];
  const rounded = (_: string, value: unknown) => (typeof value === 'number' ? Number(value.toPrecision(3)) : value);
  while (found.length < turnsOf(options)) {
    found.push(await measure());
    options.say(`    turn ${found.length}: ${JSON.stringify(found.at(-1), rounded)}`);
  }
  return found;
}

/** Plays a trial on the monolith, and then on the services. Only one of them runs at a time. */
export async function onBoth<Value>(
  options: BenchmarkOptions,
  measure: (trial: Trial) => Promise<Value>,
): Promise<Sides<Checked<Value>>> {
  options.say(`  ${MONOLITH}`);
  const monolith = await runTrial(startMonolith, options, measure);
  options.say('  services');
  return { monolith, services: await runTrial(startAsServices, options, measure) };
}

/**
 * Starts a topology without data, measures it, asks its ledger, and removes it.
 * @throws Error if the ledger has a breach. The data folder stays after any error, with the logs.
 */
function runTrial<Value>(
  start: StartTopology,
  options: BenchmarkOptions,
  measure: (trial: Trial) => Promise<Value>,
): Promise<Checked<Value>> {
  return withBed('trial', async (bed) => {
    // Both sides restart with a compile cache, as they do under the command line and in images.
    if (!process.env.NODE_COMPILE_CACHE) {
      Object.assign(process.env, compileCache);
      bed.defer(() => void delete process.env.NODE_COMPILE_CACHE);
    }
    const trial = await openTrial(await start(bed), options);
    const givingUp = setTimeout(() => trial.orders.client.close(), GIVE_UP_MS);
    bed.defer(() => clearTimeout(givingUp));
    bed.defer(() => Promise.all([trial.orders.client.close(), trial.client.close()]));
    await trial.orders.addCustomer(SMALL_ORDER.customerId);
    await trial.orders.addProduct(SMALL_ORDER.productId, 100_000);
    return { measured: await measure(trial), acknowledged: await askLedger(trial) };
  });
}

async function openTrial(topology: Topology, options: BenchmarkOptions): Promise<Trial> {
  const token = await topology.token({ operator: 'bench' });
  const client = openClient({ origin: topology.origin, token });
  const orders = new Orders(topology.origin, token);
  const ofLoad: string[] = [];
  const acknowledged = () => [...ofLoad, ...orders.accepted.keys()];
  return {
    ...options,
    topology,
    token,
    client,
    orders,
    acknowledged,
    prepareLoad: () => prepareLoad({ ...SHOP, client, run: RUN, onPlaced: (orderId) => void ofLoad.push(orderId) }),
    settle: (count = acknowledged().length) =>
      waitUntil('the orders settle', async () => (await countSettledOrders(client).catch(() => 0)) >= count),
  };
}

/** Checks the ledger once nothing is in flight. @returns the number of acknowledged orders */
async function askLedger({ topology, acknowledged, settle }: Trial): Promise<number> {
  await settle();
  const isQuiet = async () => {
    const { holds, inFlight, invariants } = await topology.checkLedger(acknowledged);
    if (!holds) throw new Error(`The ledger has a breach: ${JSON.stringify(invariants.filter((each) => !each.holds))}`);
    return inFlight === 0;
  };
  await waitUntil('the ledger finds nothing in flight', isQuiet, { everyMs: 1_000 });
  return acknowledged().length;
}
