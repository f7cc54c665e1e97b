import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import type { Command } from 'commander';
import { findLocalPlatform, type LocalPlatform } from './local-platform.ts';
import { UserError, type Terminal } from './terminal.ts';

/** The location of the platform that a command applies to, which decides how it is reached. */
export type PlatformTarget =
  /** The platform runs on this machine, and has announced itself in its data folder. */
  | { type: 'folder'; platform: LocalPlatform }
  /** The platform runs in a cluster, and is reached through kubectl. */
  | { type: 'kubernetes'; cluster: Cluster }
  /** This process runs in the same cluster as the platform, and environment variables give the addresses. */
  | { type: 'environment' };

export const topologies = ['embedded', 'compose', 'kubernetes', 'kind', 'environment'];

interface TargetOptions {
  topology?: string;
  context?: string;
  namespace?: string;
}

/**
 * Works out from the options where the platform runs.
 * @throws UserError if it should run on this machine, and does not
 */
export function resolveTarget(command: Command, terminal: Terminal): PlatformTarget {
  const options = command.optsWithGlobals<TargetOptions>();
  const topology = options.topology ?? (terminal.env.TOPOLOGY || 'embedded');
  switch (topology) {
    case 'embedded':
    case 'compose':
      return { type: 'folder', platform: findLocalPlatform(command, terminal) };
    case 'kubernetes':
    case 'kind':
      return { type: 'kubernetes', cluster: resolveTargetCluster(topology, options, terminal.env) };
    case 'environment':
      return { type: 'environment' };
    default:
      throw new UserError(`TOPOLOGY must be one of ${topologies.join(', ')}, not ${JSON.stringify(topology)}`);
  }
}

function resolveTargetCluster(
  topology: 'kubernetes' | 'kind',
  options: TargetOptions,
  env: NodeJS.ProcessEnv,
): Cluster {
  return resolveCluster(topology, {
    CONTEXT: options.context ?? env.CONTEXT,
    NAMESPACE: options.namespace ?? env.NAMESPACE,
    CLUSTER: env.CLUSTER,
  });
}
