import { existsSync } from 'node:fs';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import type { Command } from 'commander';
import { dataFolder, findLocalPlatform, type LocalPlatform } from './local-platform.ts';
import { UserError, type Terminal } from './terminal.ts';

/** The location of the platform that a command applies to, which decides how it is reached. */
export type PlatformTarget =
  /** The platform runs on this machine, and has announced itself in its data folder. */
  | { type: 'folder'; platform: LocalPlatform }
  /** The platform runs in a cluster, and is reached through kubectl. */
  | { type: 'kubernetes'; cluster: Cluster }
  /** This process runs in the same cluster as the platform, and environment variables give the addresses. */
  | { type: 'environment' }
  /** The platform runs by `tradewind serve`, on the database of DATABASE_URL. */
  | { type: 'database' };

export const topologies = ['embedded', 'compose', 'kubernetes', 'kind', 'environment', 'database'];
const IN_CLUSTERS = ['kubernetes', 'kind'];

interface TargetOptions {
  data?: string;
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
  const topology = topologyOf(options, terminal.env);
  switch (topology) {
    case 'embedded':
    case 'compose':
      return { type: 'folder', platform: findLocalPlatform(command, terminal) };
    case 'kubernetes':
    case 'kind':
      return { type: 'kubernetes', cluster: resolveTargetCluster(topology, options, terminal.env) };
    case 'environment':
    case 'database':
      return { type: topology };
    default:
      throw new UserError(`TOPOLOGY must be one of ${topologies.join(', ')}, not ${JSON.stringify(topology)}`);
  }
}

/**
 * Returns the topology that the options or the environment name.
 * @throws UserError if they could mean two platforms
 */
export function topologyOf(options: TargetOptions, env: NodeJS.ProcessEnv): string {
  refuseAmbiguity(options, env);
  const named = options.topology ?? (env.TOPOLOGY || undefined);
  if (!env.DATABASE_URL) return named ?? 'embedded';
  if (named === 'environment') return env.KAFKA_BROKERS || env.LOG ? named : 'database';
  return named ?? (options.data === undefined ? 'database' : 'embedded');
}

function refuseAmbiguity(options: TargetOptions, env: NodeJS.ProcessEnv): void {
  if (options.topology !== undefined) return;
  const named = env.TOPOLOGY || '';
  const ofCluster = (['context', 'namespace'] as const).find((name) => options[name] !== undefined);
  if (ofCluster && !IN_CLUSTERS.includes(named))
    throw new UserError(`--${ofCluster} is for a cluster: add --topology kubernetes, or --topology kind`);
  if (options.data === undefined) return named ? undefined : refuseFolderBesideDatabase(env);
  if ([...IN_CLUSTERS, 'environment', 'database'].includes(named))
    throw new UserError(
      `--data names a data folder, but TOPOLOGY is ${named}: add --topology embedded if you mean the folder`,
    );
}

function refuseFolderBesideDatabase(env: NodeJS.ProcessEnv): void {
  const folder = dataFolder(undefined, env);
  if (env.DATABASE_URL && (env.DATA || existsSync(folder)))
    throw new UserError(
      `both DATABASE_URL and the data folder ${folder} could be meant: add --topology database or --topology embedded, or set TOPOLOGY`,
    );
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
