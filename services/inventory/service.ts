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
import { productQueryRoutes } from './http/product-queries.ts';
import { productCommandRoutes } from './http/product-commands.ts';
import { problems } from './http/problems.ts';
import { quantityEventMaker } from './messaging/quantity-events.ts';
import { handledCommands, ownTopics, topology } from './messaging/topology.ts';
import { Stock } from './stock.ts';

export interface InventoryPorts {
  store: EventStore;
  outbox: Outbox;
  log: Log;
  tasks: Tasks;
  wakeup: Wakeup;
}

export interface InventorySettings {
  /** Commands handled at the same time, for each queue. */
  prefetch: number;
  /** Whether the log also gets an event for each line of a reservation. Default: where it did before the first start of this version. */
  quantityEvents?: boolean | undefined;
}

/** Products and their stock, which the saga of an order reserves, sells and releases for whole orders. */
export function inventory(
  ports: InventoryPorts,
  world: ServiceRuntime,
  settings: Partial<InventorySettings> = {},
): Service {
  const { store, log, tasks } = ports;
  const { prefetch = 20, quantityEvents } = settings;
  const stock = new Stock(store, world);
  const parts = { stock, store, ...world };
  registerQueueMetrics(topology.queues, { tasks, ...world });
  let running: Stoppable[] = [];
  return {
    name: 'inventory',
    routes: [...productQueryRoutes(store), ...productCommandRoutes(parts)],
    problems,
    async start() {
      await log.ensureTopics(ownTopics);
      await tasks.declare(topology);
      running = [
        startPruning({ store, ...world }),
        startRelay({ ...ports, ...world, name: 'inventory', partsOf: quantityEventMaker(quantityEvents) }),
      ];
      const consumers = await consumeCommands(
        { tasks, ...world },
        handledCommands,
        prefetch,
        (command, { lineage, inbox }) => stock.handle(command, lineage, inbox),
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
