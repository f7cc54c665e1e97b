import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import { noTracer, type Tracer } from '@tradewind/chassis/tracer.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import type { Registry } from 'prom-client';
import type { Outbox } from '../outbox.ts';
import { RelayWorker, type RelaySettings } from './worker.ts';
import { relayMetrics } from './metrics.ts';
import { publishToLog, publishToTasks, tracePublishing, type PartsOf } from './publish.ts';

export interface RelayOptions {
  /** The store's name, from which each lane's `outboxChannel` for wakeups is derived. */
  name: string;
  outbox: Outbox;
  log: Pick<Log, 'publish'> & Partial<Pick<Log, 'features'>>;
  tasks: Pick<Tasks, 'publish'> & Partial<Pick<Tasks, 'features'>>;
  wakeup: Wakeup;
  clock: Clock;
  random: Random;
  logger: Logger;
  metrics: Registry;
  tracer?: Tracer | undefined;
  /** This relay's name as the holder of a lease. Default: a random one. */
  holder?: string | undefined;
  partsOf?: PartsOf;
  /** Makes a round trip to the log. While that hangs, a standby leaves an expired lease to its leader for some time. */
  probeLog?: (() => Promise<unknown>) | undefined;
  /** Set if the store holds its topic, so that no event ever waits. */
  holdsLog?: boolean | undefined;
  settings?: Partial<RelaySettings>;
}

const DEFAULTS: RelaySettings = {
  ttlMs: 2_000,
  pollMs: 500,
  paceMs: 6,
  maxPaceMs: 192,
  batch: 500,
  trailMs: 2_000,
  fullScanMs: 10_000,
};
/** A lane without work keeps a leader, since alerts ask for one. */
const WITHOUT_WORK = { ttlMs: 30_000, pollMs: 10_000 };

/**
 * Publishes outbox rows, then removes them: each at least once, the rows of a key in their order. The log and the work
 * queues have a worker each, so that an outage of one broker does not stop the other. Of several relays on one database,
 * one leads each lane at a time.
 */
export function startRelay(options: RelayOptions): Stoppable {
  return createRelay(options).start(options.outbox);
}

/**
 * Creates a relay that can be started more than once. Each start has fresh state, but the same metrics and the same
 * name as lease holder.
 */
export function createRelay({ log, tasks, settings, partsOf, probeLog, tracer = noTracer, ...options }: RelayOptions): {
  start(outbox: Outbox): Stoppable;
} {
  const holder = options.holder ?? options.random.id();
  let newest: RelayWorker[] = [];
  const counts = relayMetrics({
    ...options,
    leads: (lane) => newest.some((worker) => worker.lane === lane && worker.leads),
  });
  const common = { ...options, holder, counts, settings: { ...DEFAULTS, ...settings } };
  const ofLog = { ...common.settings, ...(options.holdsLog && WITHOUT_WORK) };
  const toLog = tracePublishing(publishToLog(log, partsOf), tracer, log.features?.adapter ?? 'log');
  const toTasks = tracePublishing(publishToTasks(tasks), tracer, tasks.features?.adapter ?? 'tasks');
  return {
    start(outbox) {
      const workers = (newest = [
        new RelayWorker({ ...common, outbox, lane: 'log', send: toLog, probe: probeLog, settings: ofLog }),
        new RelayWorker({ ...common, outbox, lane: 'tasks', send: toTasks }),
      ]);
      for (const worker of workers) worker.start();
      return {
        async stop() {
          await Promise.all(workers.map((worker) => worker.stop()));
        },
      };
    },
  };
}
