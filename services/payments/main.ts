import { topics } from '@tradewind/contracts/topology.ts';
import { openEventSourcedPorts } from '@tradewind/service-runner/open-ports.ts';
import { runService } from '@tradewind/service-runner/run.ts';
import { config } from './config.ts';
import { openPostgresChargeStore } from './provider/postgres/charge-store.ts';
import { createSimulatedProvider } from './provider/simulated.ts';
import { payments } from './factory.ts';

await runService(
  {
    name: 'payments',
    config,
    async open({ PROVIDER_DATABASE_URL, ...settings }, resources) {
      const [ports, book] = await Promise.all([
        openEventSourcedPorts(settings, resources, { topic: topics.payments }),
        resources.openDatabase(PROVIDER_DATABASE_URL, (url) =>
          openPostgresChargeStore({ url, watch: resources.watch }),
        ),
      ]);
      const provider = await resources.open('payment provider', () =>
        Promise.resolve(createSimulatedProvider({ book, ...resources.runtime })),
      );
      return payments({ ...ports, provider }, resources.runtime, {
        prefetch: settings.PREFETCH,
        providerTimeoutMs: settings.PROVIDER_TIMEOUT_MS,
      });
    },
  },
  process.env,
);
