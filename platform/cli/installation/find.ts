import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import type { Command } from 'commander';
import { UserError, type CommandContext } from '../terminal.ts';
import { ClusterInstallation } from './cluster.ts';
import { DatabaseInstallation } from './database.ts';
import { EnvironmentInstallation } from './environment.ts';
import { FolderInstallation } from './folder.ts';
import type { Installation } from './installation.ts';
import { dataFolder } from './local-platform.ts';
import { topologyOf, topologies, type TopologyOptions } from './topology.ts';

/**
 * Returns the installation that the options and the environment name. It connects to nothing yet.
 * @param options `mayBeStopped` accepts a data folder on which no platform runs
 * @throws UserError
 */
export function findInstallation(
  command: Command,
  context: CommandContext,
  { mayBeStopped = false } = {},
): Installation {
  const { env } = context;
  const options = command.optsWithGlobals<TopologyOptions>();
  const topology = topologyOf(options, env);
  switch (topology) {
    case 'embedded':
    case 'compose': {
      const installation = new FolderInstallation({ folder: dataFolder(options.data, env), topology }, context);
      if (!mayBeStopped) installation.requireRunning();
      return installation;
    }
    case 'database':
      return new DatabaseInstallation(context);
    case 'environment':
      return new EnvironmentInstallation(context);
    case 'kubernetes':
    case 'kind':
      return new ClusterInstallation(resolveCluster(topology, clusterVariablesOf(options, env)), context);
    default:
      throw new UserError(`TOPOLOGY must be one of ${topologies.join(', ')}, not ${JSON.stringify(topology)}`);
  }
}

function clusterVariablesOf({ context, namespace }: TopologyOptions, env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return { CONTEXT: context ?? env.CONTEXT, NAMESPACE: namespace ?? env.NAMESPACE, CLUSTER: env.CLUSTER };
}
