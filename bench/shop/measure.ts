import { setTimeout as sleep } from 'node:timers/promises';
import type { WorkloadStep } from '@tradewind/shop/demo/workload.ts';
import { sql } from '../../test/harness/database.ts';
import type { BenchmarkOptions } from '../benchmark.ts';
import { ClosedLoopLoad, createAmpleWorkload, openClient } from '../embedded/closed-loop-load.ts';
import { OrderMeter, type OrderCost } from '../embedded/order-meter.ts';
import { processTreeUsage } from '../embedded/process-usage.ts';
import type { ShopSite } from './site.ts';

export const IN_FLIGHT = 80;
export const PER_SECOND = 10;
export const LONG = { turns: 5, fullMs: 10_000, evenMs: 6_000 };
const SHORT = { turns: 1, fullMs: 3_000, evenMs: 2_000 };
const PAUSE_MS = 500;
const WAL = `select (pg_current_wal_insert_lsn() - '0/0')::float8 / 1024 as kilobytes`;

export interface Turn {
  full: OrderCost & { walKb: number };
  even: OrderCost;
}

/** Warms a shop up, measures its turns, and checks its books. */
export async function measureShop(site: ShopSite, { short, say }: BenchmarkOptions): Promise<Turn[]> {
  const { turns, fullMs, evenMs } = short ? SHORT : LONG;
  const client = openClient(site);
  await using closing = new AsyncDisposableStack();
  closing.defer(() => client.close());
  const plan = createAmpleWorkload(1, { products: 200, customers: 100 });
  await site.register(plan, client);
  const placed: string[] = [];
  const steps = plan.steps().map(paid);
  const load = new ClosedLoopLoad({ client, run: 'load', steps, onPlaced: (id) => placed.push(id) });
  const meter = new OrderMeter(load, () => {
    const { nodeCpuMs, otherCpuMs } = processTreeUsage(site.pids);
    return { node: nodeCpuMs, servers: otherCpuMs };
  });
  const readWal = async () => (await sql<{ kilobytes: number }>(site.postgresUrl, WAL))[0]?.kilobytes ?? NaN;

  await meter.warmUp({ window: IN_FLIGHT, roundMs: fullMs, isShort: short, say });
  const measured: Turn[] = [];
  while (measured.length < turns) {
    const walBefore = await readWal();
    const full = await meter.atFullLoad(fullMs, IN_FLIGHT);
    const walKb = ((await readWal()) - walBefore) / full.orders;
    await sleep(PAUSE_MS);
    const even = await meter.atRate(evenMs, PER_SECOND);
    measured.push({ full: { ...full, walKb }, even });
    say(`turn ${measured.length}: ${describe(full)}, ${walKb.toFixed(1)} KB of WAL; evenly ${describe(even)}`);
  }
  const breaches = await site.check(placed);
  if (breaches.length > 0) throw new Error(breaches.join('; '));
  return measured;
}

function paid(step: WorkloadStep): WorkloadStep {
  return step.type === 'place' ? { ...step, order: { ...step.order, paymentMethod: 'card-ok' } } : step;
}

function describe({ rate, cpuMs, cpuMsBy, latency }: OrderCost): string {
  return `${rate.toFixed(0)}/s, ${cpuMs.toFixed(1)} ms of CPU (Node ${cpuMsBy['node']?.toFixed(1)}), p50 ${latency.p50} ms`;
}
