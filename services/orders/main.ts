import { topics } from '@tradewind/contracts/topology.ts';
import { openEventSourcedPorts, openParkingLot } from '@tradewind/service-runner/open-ports.ts';
import { openPeers } from '@tradewind/service-runner/peers.ts';
import { runService } from '@tradewind/service-runner/run.ts';
import { config } from './config.ts';
import { orders } from './factory.ts';

await runService(
  {
    name: 'orders',
    config,
    async open(settings, resources) {
      const http = await openPeers(settings, resources);
      const [ports, lot] = await Promise.all([
        openEventSourcedPorts(settings, resources, { topic: topics.orders }),
        openParkingLot(settings, resources),
      ]);
      return orders({ ...ports, lot, http }, resources.runtime, {
        stepTimeoutMs: settings.STEP_TIMEOUT_MS,
        reminderMs: settings.REMINDER_MS,
        priceTtlMs: settings.PRICE_TTL_MS,
        concurrency: settings.WIDTH,
        customerOrderIds: settings.CUSTOMER_ORDER_IDS,
        orderLocation: settings.ORDER_LOCATION,
      });
    },
  },
  process.env,
);
