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
import { problems } from './http/problems.ts';
import { paymentRoutes } from './http/payment-routes.ts';
import { handledCommands, ownTopics, topology } from './messaging/topology.ts';
import { Payments } from './payments.ts';
import type { PaymentProvider } from './provider/port.ts';
import { withTimeout } from './provider/with-timeout.ts';

export interface PaymentsPorts {
  store: EventStore;
  outbox: Outbox;
  log: Log;
  tasks: Tasks;
  wakeup: Wakeup;
  provider: PaymentProvider;
}

export interface PaymentsSettings {
  /** Commands handled at the same time, for each queue. */
  prefetch: number;
  /** Timeout of each call to the provider. */
  providerTimeoutMs: number;
}

/** Charges and refunds orders through a payment provider, as their sagas ask. */
export function payments(
  ports: PaymentsPorts,
  world: ServiceRuntime,
  settings: Partial<PaymentsSettings> = {},
): Service {
  const { store, log, tasks } = ports;
  const { prefetch = 20, providerTimeoutMs = 3_000 } = settings;
  const provider = withTimeout(ports.provider, world.clock, providerTimeoutMs);
  const all = new Payments({ store, provider }, world);
  registerQueueMetrics(topology.queues, { tasks, ...world });
  let running: Stoppable[] = [];
  return {
    name: 'payments',
    routes: paymentRoutes(all),
    problems,
    async start() {
      await log.ensureTopics(ownTopics);
      await tasks.declare(topology);
      const unsubscribe = provider.onCallback((callback) => all.recordCallback(callback));
      running = [
        startPruning({ store, ...world }),
        startRelay({ ...ports, ...world, name: 'payments' }),
        { stop: async () => unsubscribe() },
      ];
      const consumers = await consumeCommands({ tasks, ...world }, handledCommands, prefetch, (command, context) =>
        command.type === 'TakePayment' ? all.take(command.data, context) : all.refund(command.data.orderId, context),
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
