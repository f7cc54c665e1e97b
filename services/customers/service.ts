import { storeUnreadyReasons, type Stoppable, type Service, type ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { startRelay } from '@tradewind/event-store/relay/relay.ts';
import { startPruning } from '@tradewind/event-store/pruning.ts';
import type { Log } from '@tradewind/log/port.ts';
import { consumeCommands } from '@tradewind/contracts/tasks/commands.ts';
import { registerQueueMetrics } from '@tradewind/tasks/metrics.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import { Customers } from './customers.ts';
import { problems } from './http/problems.ts';
import { customerRoutes } from './http/customer-routes.ts';
import { handledCommands, ownTopics, topology } from './messaging/topology.ts';

export interface CustomersPorts {
  store: EventStore;
  outbox: Outbox;
  log: Log;
  tasks: Tasks;
  wakeup: Wakeup;
}

export interface CustomersSettings {
  /** Commands handled at the same time, for each queue. */
  prefetch: number;
}

/** Customers and their credit, which the saga of an order reserves, uses and releases. */
export function customers(
  ports: CustomersPorts,
  world: ServiceRuntime,
  settings: Partial<CustomersSettings> = {},
): Service {
  const { store, log, tasks } = ports;
  const { prefetch = 20 } = settings;
  const all = new Customers(store, world);
  registerQueueMetrics(topology.queues, { tasks, ...world });
  let running: Stoppable[] = [];
  return {
    name: 'customers',
    routes: customerRoutes({ customers: all, store, ...world }),
    problems,
    async start() {
      await log.ensureTopics(ownTopics);
      await tasks.declare(topology);
      running = [startPruning({ store, ...world }), startRelay({ ...ports, ...world, name: 'customers' })];
      const consumers = await consumeCommands(
        { tasks, ...world },
        handledCommands,
        prefetch,
        (command, { lineage, inbox }) => all.change(command, { lineage, effects: () => ({ inbox }) }),
      );
      running.push(...consumers);
    },
    async stop() {
      for (const each of running.reverse()) await each.stop();
      running = [];
    },
    unreadyReasons: () => storeUnreadyReasons(store),
  };
}
