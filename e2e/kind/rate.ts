import { readFileSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { RetryingClient } from '@tradewind/client/client.ts';
import { countSettledOrders } from '@tradewind/shop/demo/count-settled-orders.ts';
import { fetchOutcomes } from '@tradewind/shop/demo/outcomes.ts';
import { connectWithKubectl } from '@tradewind/kubernetes/connect-with-kubectl.ts';
import { acknowledgedOrders, countInFlight } from '@tradewind/shop/load/load-run.ts';
import { machine, today } from '../harness/results.ts';
import { highestRate } from '../harness/highest-rate.ts';
import { withRelativeLinks } from '../../scripts/docs-generator/links.ts';
import { capacityPage, capacitySection, type RateMeasurement } from './harness/capacity.ts';
import { openKindTestBed, type KindTestBed } from './harness/kind-test-bed.ts';
import { usageByWorkload, usageByPod } from './harness/usage.ts';

/**
 * The script of `make e2e-rate TOPOLOGY=kind`. Starting at LOAD, it finds the highest rate of orders that the cluster
 * sustains, and the pods' resource usage, and writes docs/evidence/capacity.md. It exits with 0, or with 1 if it could not run.
 */
const PAGE = path.join(import.meta.dirname, '../../docs/evidence/capacity.md');
const WARM_MS = 20_000;
/** The length of a measurement. Kubelets sample only about every ten seconds. */
const MEASURE_MS = 40_000;
const WITHIN_MS = 5_000;
const DRAIN_MS = 300_000;
/** Allowed growth of orders in flight, as a share of all new orders: it varies by chance. */
const GROWTH = 0.05;
const say = (line: string) => void process.stdout.write(`${line}\n`);

async function measureIdle({ cluster }: KindTestBed): Promise<RateMeasurement> {
  await sleep(WARM_MS);
  const before = await usageByPod(cluster);
  await sleep(MEASURE_MS);
  return {
    rate: 0,
    settled: 0,
    latency: undefined,
    keptUp: true,
    pods: usageByWorkload(before, await usageByPod(cluster)),
  };
}

/**
 * Waits until this many orders have settled, so that slow orders count for the rate at which they were placed, and do
 * not burden the next measurement.
 */
async function drain(client: RetryingClient, orders: number): Promise<void> {
  for (const end = Date.now() + DRAIN_MS; (await countSettledOrders(client)) < orders; await sleep(1_000))
    if (Date.now() > end) throw new Error(`orders are still open ${DRAIN_MS / 1_000} s after the load`);
}

async function measureRate(rate: number, testBed: KindTestBed, client: RetryingClient): Promise<RateMeasurement> {
  const [run, since] = [`rate-${rate}-${Date.now().toString(36)}`, new Date().toISOString()];
  const load = testBed.createLoad(run, rate);
  const settledBefore = await countSettledOrders(client);
  await load.start();
  await sleep(WARM_MS);
  const [before, openBefore] = [await usageByPod(testBed.cluster), countInFlight(load)];
  await sleep(MEASURE_MS);
  const [pods, growth] = [usageByWorkload(before, await usageByPod(testBed.cluster)), countInFlight(load) - openBefore];
  await load.stop();
  await drain(client, settledBefore + acknowledgedOrders(load).length);
  const { latency, perSecond } = await fetchOutcomes(client, run, since);
  const keptUp = latency.p99 <= WITHIN_MS && growth <= Math.max(rate, rate * (MEASURE_MS / 1_000) * GROWTH);
  say(
    `${rate} orders/s: settled ${perSecond.toFixed(1)}/s, placed → settled p50 ${Math.round(latency.p50)} ms, p99 ${Math.round(latency.p99)} ms: ${keptUp ? 'kept up' : 'too much'}`,
  );
  return { rate, settled: perSecond, latency, keptUp, pods };
}

try {
  const testBed = await openKindTestBed({ reads: 0 });
  const platform = await connectWithKubectl(testBed.cluster);
  const client = new RetryingClient({
    origin: () => platform.origin,
    token: () => platform.token({ operator: 'rate' }),
    retryWindowMs: 60_000,
  });
  try {
    const first = Number(process.env.LOAD || 10);
    say('Warming up: the first minute does not count, since new pods compile their code in it.');
    await measureRate(first, testBed, client);
    const measurements = [await measureIdle(testBed)];
    await highestRate(first, async (rate) => {
      const measurement = await measureRate(rate, testBed, client);
      measurements.push(measurement);
      return measurement.keptUp;
    });
    const ledger = await testBed.checkLedger();
    if (!ledger.holds) throw new Error('the ledger does not hold');
    const section = capacitySection({
      measurements,
      machine: machine(),
      processors: cpus().length,
      at: today(),
    });
    writeFileSync(
      PAGE,
      withRelativeLinks('docs/evidence/capacity.md', capacityPage(readFileSync(PAGE, 'utf8'), section)),
    );
    say(`written to ${PAGE}`);
  } finally {
    await client.close();
    await platform.stop();
  }
} catch (error) {
  process.stderr.write(`e2e-rate: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exit(1);
}
