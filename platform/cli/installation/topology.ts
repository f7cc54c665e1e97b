import { existsSync } from 'node:fs';
import { UserError } from '../terminal.ts';
import { dataFolder } from './local-platform.ts';

export const topologies = ['embedded', 'compose', 'kubernetes', 'kind', 'environment', 'database'];
const IN_CLUSTERS = ['kubernetes', 'kind'];

export interface TopologyOptions {
  data?: string;
  topology?: string;
  context?: string;
  namespace?: string;
}

/**
 * Returns the topology that the options or the environment name.
 * @throws UserError if they could mean two platforms
 */
export function topologyOf(options: TopologyOptions, env: NodeJS.ProcessEnv): string {
  refuseAmbiguity(options, env);
  const named = options.topology ?? (env.TOPOLOGY || undefined);
  if (!env.DATABASE_URL) return named ?? 'embedded';
  if (named === 'environment') return env.KAFKA_BROKERS || env.LOG ? named : 'database';
  return named ?? (options.data === undefined ? 'database' : 'embedded');
}

function refuseAmbiguity(options: TopologyOptions, env: NodeJS.ProcessEnv): void {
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
