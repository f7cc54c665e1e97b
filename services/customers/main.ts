import { topics } from '@tradewind/contracts/topology.ts';
import { openEventSourcedPorts } from '@tradewind/service-runner/open-ports.ts';
import { runService } from '@tradewind/service-runner/run.ts';
import { config } from './config.ts';
import { customers } from './factory.ts';

await runService(
  {
    name: 'customers',
    config,
    open: async (settings, resources) =>
      customers(await openEventSourcedPorts(settings, resources, { topic: topics.customers }), resources.runtime, {
        prefetch: settings.PREFETCH,
      }),
  },
  process.env,
);
