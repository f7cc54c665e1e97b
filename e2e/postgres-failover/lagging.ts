import path from 'node:path';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { lockDataFolder } from '@tradewind/run/running-system/data-folder.ts';
import { databasesOf } from '@tradewind/run/running-system/databases.ts';
import { startServices, toAnnouncement } from '@tradewind/run/start/services.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import type { Bed } from '../../test/bed/bed.ts';
import { configure } from '../../test/harness/database.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { drillAll } from '../restore/drill-all.ts';
import { kill, query, startServer, startStandby, type Server } from './servers.ts';

/**
 * Runs the shop, each service a process, and promotes an asynchronous standby that lacks the last seconds of commits.
 * The log and the work queue are on a third server, which loses nothing.
 */
export async function failOverToLaggingStandby(bed: Bed, perSecond: number): Promise<void> {
  const { folder, announce, release } = lockDataFolder(bed.folder, shop.name);
  bed.defer(release);
  const [first = 0, second = 0, third = 0] = await findFreePorts(3);
  const primary = await startServer(path.join(folder, 'primary'), first);
  const brokers = await startServer(path.join(folder, 'brokers'), third);
  const lost = databasesOf(shop).map(({ name }) => name);
  await Promise.all([primary.createDatabases(lost), brokers.createDatabases(['brokers'])]);
  const standby = await startStandby(primary, path.join(folder, 'standby'), second);
  bed.defer(() => [primary, standby, brokers].forEach(kill));
  const databases = {
    ...Object.fromEntries(
      lost.map((name) => [name, `postgres://tradewind@127.0.0.1:${first},127.0.0.1:${second}/${name}`]),
    ),
    brokers: brokers.url('brokers'),
  };
  const say = () => undefined;
  const platform = await startServices({ system: shop, folder, databases, port: 0, replicas: {}, env: {}, say });
  announce(toAnnouncement(shop, platform, databases));
  bed.defer(() => platform.stop());
  await drillAll({ folder }, [{ name: 'lagging', lost, prepare: () => letLag(primary, standby) }], perSecond);
}

/** Cuts a standby off from its primary. @returns a function that kills the primary and promotes the standby */
async function letLag(primary: Server, standby: Server): Promise<() => Promise<void>> {
  await configure(standby.url('postgres'), 'primary_conninfo', '');
  await waitUntil(
    'the standby to be cut off',
    async () => (await query(primary, 'select from pg_stat_replication')) === 0,
  );
  return async () => {
    kill(primary);
    await query(standby, 'select pg_promote()');
  };
}
