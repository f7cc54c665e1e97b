import type { BrokerConnections } from '@tradewind/run/running-system/brokers.ts';
import type { ConnectedServers } from '@tradewind/run/running-system/servers.ts';
import type { Command } from 'commander';
import type { CommandContext } from '../terminal.ts';
import { findInstallation } from './find.ts';
import type { Installation } from './installation.ts';

/** Runs `work` with the log and the work queue. For a cluster, the whole command runs there as a Job. */
export async function withBrokers(
  command: Command,
  context: CommandContext,
  work: (brokers: BrokerConnections) => Promise<void>,
): Promise<void> {
  await using installation = findInstallation(command, context);
  await installation.runAtServers(
    () => useBrokers(installation, work),
    async () => ({ cronJob: 'operator' }),
  );
}

/** Connects to the brokers alone, which needs neither the system's files nor the credentials of a database. */
export async function useBrokers<Result>(
  installation: Installation,
  work: (brokers: BrokerConnections) => Promise<Result>,
): Promise<Result> {
  const { openBrokers } = await import('@tradewind/run/running-system/brokers.ts');
  const brokers = await openBrokers(await installation.connectionInfo([]));
  return work(brokers).finally(() => brokers.close());
}

/** Returns the servers of an installation, as the console reads them too. */
export async function openServers(installation: Installation): Promise<ConnectedServers> {
  const { connectServers } = await import('@tradewind/run/running-system/servers.ts');
  const { databasesOf } = await import('@tradewind/run/running-system/databases.ts');
  const system = await installation.loadSystem();
  return connectServers(system, await installation.connectionInfo(databasesOf(system)));
}
