import { cacheToken } from '@tradewind/client/cache-token.ts';
import { RetryingClient } from '@tradewind/client/client.ts';
import type { ReplicaAction } from '@tradewind/console/status.ts';
import { registerWorkload } from '@tradewind/shop/demo/register.ts';
import { createWorkload } from '@tradewind/shop/demo/workload.ts';
import { createLocalLoad, type LoadRun } from '@tradewind/shop/load/load-run.ts';
import { RunningPlatform } from '../../test/harness/running-platform.ts';
import { startPrometheus, type Prometheus } from './prometheus.ts';

const RUN = 'observed';
const SIZE = { products: 30, customers: 10, orders: 100_000 };

/** The numbers of replicas that `REPLICAS=3` gives. */
export const REPLICAS = { orders: 3, 'order-history': 3, gateway: 2 };

interface Options {
  /** The numbers of replicas. Without them, all services run in one process. */
  replicas?: typeof REPLICAS;
  /** The load, in orders a second. */
  perSecond: number;
  readsPerSecond: number;
}

/** A local platform under a steady load, watched by Prometheus. */
export interface ObservedPlatform extends Pick<Prometheus, 'query' | 'findTraces'> {
  /** Injects a fault into a replica through the console's API, as its page does. */
  control(replica: string, action: ReplicaAction): Promise<void>;
  /** Runs the ledger check, as the console's button does. */
  checkLedger(): Promise<void>;
  /** Sends a request that belongs to a trace. */
  readUnder(traceId: string): Promise<void>;
  stop(): Promise<void>;
}

export async function startObservedPlatform({ replicas, ...load }: Options): Promise<ObservedPlatform> {
  const running = await RunningPlatform.start(replicas);
  const closing: (() => Promise<void>)[] = [() => running.stop()];
  const stop = async () => {
    for (const close of closing.splice(0).reverse()) await close();
  };
  try {
    const prometheus = await startPrometheus(running.platform.folder);
    closing.push(() => prometheus.stop());
    const clients = await startLoad(running, load);
    closing.push(() => clients.stop());
    return {
      query: prometheus.query,
      findTraces: prometheus.findTraces,
      async checkLedger() {
        await running.request('GET', '/console/api/ledger');
      },
      async readUnder(traceId) {
        await running.request('GET', '/orders', { headers: { traceparent: `00-${traceId}-b7ad6b7169203331-01` } });
      },
      async control(replica, action) {
        const { status } = await running.request('POST', `/console/api/replicas/${replica}/${action}`);
        if (status !== 204) throw new Error(`the console answered ${status}`);
      },
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function startLoad({ platform }: RunningPlatform, rates: Omit<Options, 'replicas'>): Promise<LoadRun> {
  const reach = { origin: () => platform.origin, token: cacheToken(() => platform.token({ operator: 'observer' })) };
  const plan = createWorkload(1, SIZE);
  const client = new RetryingClient({ ...reach, retryWindowMs: 30_000 });
  await registerWorkload(client, plan, RUN, () => undefined);
  await client.close();
  const load = createLocalLoad({ ...reach, ...rates, plan, run: RUN, persist: 30_000 });
  await load.start();
  return load;
}
