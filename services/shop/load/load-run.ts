import type { Workload } from '../demo/workload.ts';
import type { Attempt } from './attempts.ts';
import { OpenLoopLoad, type LoadOptions } from './open-loop-load.ts';
import { shopApi } from './order-api.ts';
import { ReadLoad, type ReadCounts } from './read-load.ts';
import { SettlementWatcher } from './settlement-watcher.ts';

/** A run of the load generator, in this process or in another, with the results of its clients. */
export interface LoadRun {
  readonly attempts: readonly Attempt[];
  /** Number of orders that settled since the start, and the times at which it grew. */
  readonly settled: number;
  readonly settledAt: readonly number[];
  /** Errors that must never happen. The clients continued after them. */
  readonly anomalies: readonly string[];
  /** The number of retries, by the preceding error or status. */
  readonly resends: Readonly<Record<string, number>>;
  /** The outcomes of the reads, which are never retried. */
  readonly reads: ReadCounts;
  start(): Promise<void>;
  /** Sends no more orders. Resolves when the last was answered, or its client has given up. */
  stop(): Promise<void>;
}

/**
 * Creates a load whose clients run in this process.
 * @param options `readsPerSecond` is the rate of clients that never retry
 */
export function createLocalLoad({
  readsPerSecond = 0,
  ...options
}: LoadOptions & { readsPerSecond?: number }): LoadRun {
  const load = new OpenLoopLoad(options);
  const watch = new SettlementWatcher(options, (client) =>
    (options.api ?? shopApi).countSettled(client, load.attempts),
  );
  const reads = new ReadLoad({ ...options, paths: readPaths(options.plan), perSecond: readsPerSecond });
  return {
    attempts: load.attempts,
    anomalies: load.anomalies,
    settledAt: watch.settledAt,
    reads: reads.counts,
    get settled() {
      return watch.settled;
    },
    get resends() {
      return load.resends;
    },
    async start() {
      await watch.start();
      load.start();
      reads.start();
    },
    async stop() {
      await Promise.all([load.stop(), reads.stop()]);
      await watch.stop();
    },
  };
}

/** Returns one path to read from each service that answers reads. */
function readPaths({ customers: [customer] }: Workload): string[] {
  const paths = ['/sagas/saga?limit=0', '/orders?limit=1', '/products?limit=1', '/notifications?limit=1'];
  return customer ? [...paths, `/customers/${customer.customerId}`] : paths;
}

/** Returns the number of orders whose outcome is still open for their clients. */
export function countInFlight({ attempts, settled }: Pick<LoadRun, 'attempts' | 'settled'>): number {
  return attempts.filter(({ outcome }) => outcome === 'waiting' || outcome === 'acknowledged').length - settled;
}

export function acknowledgedOrders({ attempts }: Pick<LoadRun, 'attempts'>): string[] {
  return attempts.filter(({ outcome }) => outcome === 'acknowledged').map(({ orderId }) => orderId);
}
