import type { BrokerConnections } from '@tradewind/run/running-system/brokers.ts';
import type { Command } from 'commander';
import { withConnectionInfo } from './connection-info.ts';
import { runCommandInCluster } from './run-command-in-cluster.ts';
import { resolveTarget } from './target.ts';
import type { CommandContext } from './terminal.ts';

/**
 * Runs `work` with the log and the work queue of the platform that the command names. For a cluster, the whole command
 * runs there as a Job.
 */
export async function withBrokers(
  command: Command,
  context: CommandContext,
  work: (brokers: BrokerConnections) => Promise<void>,
): Promise<void> {
  const place = resolveTarget(command, context);
  if (place.type === 'kubernetes') return runCommandInCluster(place.cluster, { cronJob: 'operator' }, context);
  // This module is slow to load, so it is imported lazily to keep `--help` fast.
  const { openBrokers } = await import('@tradewind/run/running-system/brokers.ts');
  await withConnectionInfo(place, context, [], async (reach) => {
    const brokers = await openBrokers(reach);
    await work(brokers).finally(() => brokers.close());
  });
}
