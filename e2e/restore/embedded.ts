import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { embeddedDatabasesOf } from '@tradewind/run/running-system/databases.ts';
import type { RunningServices } from '@tradewind/run/running-system/platform.ts';
import { openHost } from '@tradewind/run/start/host.ts';
import { startServices, toAnnouncement } from '@tradewind/run/start/services.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import type { Bed } from '../../test/bed/bed.ts';
import { connectTo } from '../../test/harness/database.ts';
import type { Site } from './site.ts';
import { backUpAsTemplates } from './templates.ts';

/** Starts the shop in one process, as `tradewind start` does. */
export async function openEmbeddedSite(bed: Bed): Promise<Site> {
  const [port = 0] = await findFreePorts(1);
  const say = () => undefined;
  const host = await openHost({ data: bed.folder, system: shop.name, port, say });
  bed.defer(() => host.stop());
  const { folder } = host;
  const databases = await host.openDatabases(embeddedDatabasesOf(shop));
  let running: RunningServices | undefined;
  const site: Site = {
    folder,
    backUp: (names) => backUpAsTemplates(databases, names),
    blockLog: () => blockLog(databases.brokers!),
    async startServices() {
      running = await startServices({ system: shop, folder, databases, port, say });
      host.announce(toAnnouncement(shop, running, databases));
    },
    async stopServices() {
      await running?.stop();
      running = undefined;
    },
  };
  bed.defer(site.stopServices);
  await site.startServices();
  return site;
}

/**
 * Blocks publishing by locking the log's table of partitions. The publishes that wait for the lock fail when it is
 * released, as after a broken connection.
 */
async function blockLog(url: string): Promise<() => Promise<void>> {
  const client = await connectTo(url);
  await client.query('set idle_in_transaction_session_timeout = 0; begin; lock log.partitions in exclusive mode');
  return async () => {
    await client.query(
      'select pg_terminate_backend(pid) from pg_stat_activity where pg_backend_pid() = any (pg_blocking_pids(pid))',
    );
    await client.end();
  };
}
