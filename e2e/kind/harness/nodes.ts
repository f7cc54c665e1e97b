import { setTimeout as sleep } from 'node:timers/promises';
import { kubectlJson, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import { NODE_IMAGE } from '../../../test/harness/node-container.ts';
import { POLL_MS, isReady, readyPodOf, type Pod } from './pods.ts';

interface Node {
  metadata: { name: string };
  status: { conditions: { type: string; status: string }[] };
}

/** Names of the nodes that run the platform. */
export function workersOf(cluster: Cluster): Promise<string[]> {
  return nodesLabelled(cluster, '!node-role.kubernetes.io/control-plane');
}

/**
 * Returns the node that runs the API server.
 * @throws Error when there is none
 */
export async function controlPlaneOf(cluster: Cluster): Promise<string> {
  return requireNode((await nodesLabelled(cluster, 'node-role.kubernetes.io/control-plane'))[0], 'no control plane');
}

/**
 * Returns the node that runs PostgreSQL.
 * @throws Error when it is not ready
 */
export async function postgresNodeOf(cluster: Cluster): Promise<string> {
  return requireNode((await readyPodOf(cluster, 'postgres')).spec.nodeName, 'no node for PostgreSQL');
}

/**
 * Returns a worker that does not run PostgreSQL.
 * @throws Error when there is none
 */
export async function workerWithoutPostgres(cluster: Cluster): Promise<string> {
  const home = await postgresNodeOf(cluster);
  return requireNode(
    (await workersOf(cluster)).find((each) => each !== home),
    'no worker without PostgreSQL',
  );
}

async function nodesLabelled(cluster: Cluster, selector: string): Promise<string[]> {
  const { items } = await kubectlJson<{ items: Node[] }>(cluster, ['get', 'nodes', '--selector', selector]);
  return items.map(({ metadata: { name } }) => name);
}

function requireNode(name: string | undefined, otherwise: string): string {
  if (name === undefined) throw new Error(`the cluster has ${otherwise}`);
  return name;
}

/** Resolves when the node and its pods are ready. After a restart, the API server's status of a node is stale for seconds. */
export async function untilNodeReady(cluster: Cluster, name: string, withinMs: number): Promise<void> {
  for (const end = Date.now() + withinMs; Date.now() < end; await sleep(POLL_MS)) {
    const node = await kubectlJson<Node>(cluster, ['get', 'node', name]).catch(() => undefined);
    if (!node?.status.conditions.some(({ type, status }) => type === 'Ready' && status === 'True')) continue;
    const pods = await kubectlJson<{ items: (Pod & { status: { phase: string } })[] }>(cluster, [
      'get',
      'pods',
      '--field-selector',
      `spec.nodeName=${name}`,
    ]);
    if (pods.items.every((pod) => isReady(pod) || pod.status.phase === 'Succeeded' || pod.status.phase === 'Failed'))
      return;
  }
  throw new Error(`${name} and its pods are not ready after ${withinMs / 1_000} s`);
}

function busyFor(ms: number): string {
  const loop = `for (const end = Date.now() + ${ms}; Date.now() < end; );`;
  return `for (const _ of os.cpus()) new worker_threads.Worker('${loop}', { eval: true });`;
}

/** Faults for kind's nodes. Each is a container: killed, it is a machine without power; paused, one that hangs. */
export const nodes = {
  /**
   * Kills a node.
   * @returns when it was dead, in epoch ms
   */
  async kill(name: string): Promise<number> {
    await docker('kill', name);
    return Date.parse(await docker('inspect', '--format', '{{.State.FinishedAt}}', name));
  },
  start: (name: string) => docker('start', name),
  pause: (name: string) => docker('pause', name),
  unpause: (name: string) => docker('unpause', name),
  /** Takes about three quarters of the CPU from four nodes for a time, by a container that keeps every core busy. */
  starve: (ms: number) =>
    docker('run', '--rm', '--network=none', '--cpu-shares=12288', NODE_IMAGE, 'node', '--eval', busyFor(ms)),
};
