import { topics } from '@tradewind/contracts/topology.ts';
import { openEventSourcedPorts } from '@tradewind/service-runner/open-ports.ts';
import { runService } from '@tradewind/service-runner/run.ts';
import { config } from './config.ts';
import { migrate } from './postgres/migrate.ts';
import { inventory } from './factory.ts';

await runService(
  {
    name: 'inventory',
    config,
    open: async (settings, resources) =>
      inventory(
        await openEventSourcedPorts(settings, resources, { topic: topics.inventory, migrate }),
        resources.runtime,
        {
          prefetch: settings.PREFETCH,
          quantityEvents: settings.QUANTITY_EVENTS && settings.QUANTITY_EVENTS === 'true',
        },
      ),
  },
  process.env,
);
