import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import type { Project } from '../project.ts';
import { runProgram, type ProgramOptions } from './programs.ts';

/** A cluster, with its kind name if it is a kind cluster. */
export interface TargetCluster extends Cluster {
  context: string;
  kind: string | undefined;
}

export type Say = (line: string) => void;

export async function identifyCluster(cluster: Cluster): Promise<TargetCluster> {
  const context = cluster.context ?? (await kubectl(cluster, ['config', 'current-context']));
  return { ...cluster, context, kind: /^kind-(.+)$/.exec(context)?.[1] };
}

export function helm({ context, namespace }: TargetCluster, args: string[], options?: ProgramOptions): Promise<string> {
  return runProgram('helm', ['--kube-context', context, '--namespace', namespace, ...args], options);
}

/**
 * Checks that the release fits into the namespace, which holds one system with servers and a gateway, and any number of
 * its parts.
 * @throws Error in one line
 */
export async function checkNamespace({ system, release }: Project, cluster: TargetCluster): Promise<void> {
  const label = 'jsonpath={.metadata.labels.app\\.kubernetes\\.io/instance}';
  const owner = await kubectl(cluster, ['get', 'deployment', 'gateway', '--ignore-not-found', '--output', label]);
  const place = `the namespace ${cluster.namespace} of ${cluster.context}`;
  if (system.partOf === undefined && owner !== '' && owner !== release)
    throw new Error(
      `${place} has the release ${owner}: choose another with --namespace, or declare ${system.name} as partOf it`,
    );
  if (system.partOf !== undefined && owner === '')
    throw new Error(
      `${system.name} is part of ${system.partOf}, which is not in ${place}: deploy that first, or name its --namespace`,
    );
}

/** Creates the namespace if it is missing, with the `restricted` Pod Security Standard. */
export async function ensureNamespace(cluster: Cluster): Promise<void> {
  const { namespace: name } = cluster;
  if (await kubectl(cluster, ['get', 'namespace', name, '--ignore-not-found', '--output', 'name'])) return;
  const labels = {
    'pod-security.kubernetes.io/enforce': 'restricted',
    'pod-security.kubernetes.io/warn': 'restricted',
  };
  const manifest = { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } };
  await kubectl(cluster, ['create', '--filename', '-'], JSON.stringify(manifest));
}

/** Loads images into the kind nodes that run pods. */
export async function loadImages(name: string, images: string[]): Promise<void> {
  const nodes = (await runProgram('kind', ['get', 'nodes', '--name', name])).split('\n');
  const workers = nodes.filter((node) => node.includes('-worker'));
  const only = workers.length > 0 ? ['--nodes', workers.join(',')] : [];
  await runProgram('kind', ['load', 'docker-image', '--name', name, ...only, ...images]);
}

/** Returns the pods of a namespace that are not ready, each with its status. */
export async function findUnreadyPods(cluster: Cluster): Promise<string[]> {
  const table = await kubectl(cluster, ['get', 'pods', '--no-headers']).catch(() => '');
  const pods = table.split('\n').map((row) => row.split(/\s+/));
  return pods
    .filter(([name, ready = '', status]) => name && !/^(\d+)\/\1$/.test(ready) && status !== 'Completed')
    .map(([name, , status]) => `${name} (${status})`);
}
