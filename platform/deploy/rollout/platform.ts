import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import type { Say } from './cluster.ts';
import type { ValueReader } from './own-values.ts';

/** Finds the platform of the nodes that the values select. If they have no single one, it says so, and returns nothing. */
export async function findPlatform(cluster: Cluster, valueAt: ValueReader, say: Say): Promise<string | undefined> {
  const labels = Object.entries(valueAt('global', 'nodeSelector') ?? {}).map((pair) => pair.join('='));
  const query = [
    'get',
    'nodes',
    `--selector=${labels.join()}`,
    '--output=jsonpath={.items[*].status.nodeInfo.architecture}',
  ];
  // A user whose rights end at the namespace may not list nodes.
  const { platform, doubt } = choosePlatform((await kubectl(cluster, query).catch(() => '')).match(/\w+/g) ?? []);
  if (doubt) say(doubt);
  return platform;
}

export function choosePlatform(architectures: string[]): { platform?: string; doubt?: string } {
  const platforms = [...new Set(architectures)].sort().map((each) => `linux/${each}`);
  if (platforms.length === 1) return { platform: platforms.join() };
  const cause = platforms.length === 0 ? 'No node can be listed' : 'The nodes differ';
  const cure = `--platform ${platforms.join() || 'linux/amd64'}`;
  return { doubt: `${cause}, so images are built for this machine's architecture: name the nodes', as in ${cure}` };
}
