import { openLog, openParkingLot } from '@tradewind/service-runner/open-ports.ts';
import { openPeers } from '@tradewind/service-runner/peers.ts';
import { runService } from '@tradewind/service-runner/run.ts';
import { config } from './config.ts';
import { openPostgresReadModel } from './read-model/postgres/read-model.ts';
import { orderHistory } from './factory.ts';

await runService(
  {
    name: 'order-history',
    config,
    async open(settings, resources) {
      const http = settings.ORDERS_URL && (await openPeers(settings, resources));
      if (!http)
        resources.runtime.logger.warn({}, 'ORDERS_URL is not set: a read without minVersion may miss a recent write');
      const [log, lot, model] = await Promise.all([
        openLog(settings, resources),
        openParkingLot(settings, resources),
        resources.openDatabase(settings.DATABASE_URL, (url) => openPostgresReadModel({ url, watch: resources.watch })),
      ]);
      return orderHistory({ log, lot, model, http }, resources.runtime, {
        readTimeoutMs: settings.PATIENCE_MS,
        batchSize: settings.BATCH,
      });
    },
  },
  process.env,
);
