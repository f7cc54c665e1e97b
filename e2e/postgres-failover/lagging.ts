import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { lockDataFolder } from '@tradewind/running-system/data-folder.ts';
import { databasesOf } from '@tradewind/running-system/databases.ts';
import { startServices, toAnnouncement } from '@tradewind/start/services.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import { waitUntil } from '../../test/wait-until.ts';
import { drill } from '../restore/drill.ts';
import { formatOutcomes, formatVerdict, showSteps } from '../restore/table.ts';
import { configure, kill, query, startServer, startStandby, type Server } from './servers.ts';

/**
 * Runs the shop, each service a process, and promotes an asynchronous standby that lacks the last seconds of commits.
 * The log and the work queue are on a third server, which loses nothing.
 * @returns whether the loss was detected and recovered
 */
export async function failOverToLaggingStandby(perSecond: number): Promise<boolean> {
  const data = mkdtempSync('/var/tmp/tradewind-failover-');
  chmodSync(data, 0o755);
  const { folder, announce, release } = lockDataFolder(data, shop.name);
  const [first = 0, second = 0, third = 0] = await findFreePorts(3);
  const primary = await startServer(path.join(folder, 'primary'), first);
  const brokers = await startServer(path.join(folder, 'brokers'), third);
  const lost = databasesOf(shop).map(({ name }) => name);
  await Promise.all([primary.createDatabases(lost), brokers.createDatabases(['brokers'])]);
  const standby = await startStandby(primary, path.join(folder, 'standby'), second);
  const databases = {
    ...Object.fromEntries(
      lost.map((name) => [name, `postgres://tradewind@127.0.0.1:${first},127.0.0.1:${second}/${name}`]),
    ),
    brokers: brokers.url('brokers'),
  };
  const say = () => undefined;
  const platform = await startServices({ system: shop, folder, databases, port: 0, replicas: {}, env: {}, say });
  announce(toAnnouncement(shop, platform, databases));
  const show = showSteps('lagging');
  const prepare = () => letLag(primary, standby);
  const outcome = await drill({ folder }, { name: 'lagging', lost, prepare }, { perSecond, say: show }).finally(
    async () => {
      await platform.stop();
      [primary, standby, brokers].forEach(kill);
      release();
    },
  );
  show(formatVerdict(outcome));
  console.log(`\n${formatOutcomes([outcome])}`);
  if (outcome.problems.length > 0) console.log(`The logs are in ${folder}.`);
  else rmSync(folder, { recursive: true, maxRetries: 5 });
  return outcome.problems.length === 0;
}

/** Cuts a standby off from its primary. @returns a function that kills the primary and promotes the standby */
async function letLag(primary: Server, standby: Server): Promise<() => Promise<void>> {
  await configure(standby, 'primary_conninfo', '');
  await waitUntil(
    'the standby to be cut off',
    async () => (await query(primary, 'select from pg_stat_replication')) === 0,
  );
  return async () => {
    kill(primary);
    await query(standby, 'select pg_promote()');
  };
}
