import type { TargetCluster } from '../rollout/cluster.ts';
import { installAddons } from './addons.ts';
import { installCloudNativePG } from './cloudnative-pg.ts';
import { checkMachine, ensureKindCluster, favourNetwork, type CheckOptions } from './kind.ts';

interface UpOptions extends CheckOptions {
  /** The folder with kind's configuration. */
  root: string;
  only: 'check' | 'nodes' | 'addons' | undefined;
  withCloudNativePG: boolean;
  env: NodeJS.ProcessEnv;
}

/** Makes a kind cluster with its addons, or gives an existing one what it lacks. @throws Error in one line */
export async function bringUp(cluster: TargetCluster & { kind: string }, options: UpOptions): Promise<void> {
  const { root, only, env, say } = options;
  if (only === 'check') return checkMachine(options);
  if (only !== 'addons') {
    const isNew = await ensureKindCluster(root, cluster.kind, options);
    if (!isNew) await favourNetwork(cluster.kind);
  }
  if (only === 'nodes') return;
  await installAddons(cluster, env, say);
  if (options.withCloudNativePG) await installCloudNativePG(cluster, env, say);
}
