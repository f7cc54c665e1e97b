import { cpus } from 'node:os';
import { kubectlJson, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import type { Pod } from '../../../e2e/kind/harness/pods.ts';

const MS_PER_TICK = 10;
/** Prints the pod of each process, by its cgroup, and then the kernel's statistics of all processes. */
const LIST_PROCESSES = `grep -sHom1 'pod[0-9a-f_-]\\{36\\}' /proc/[0-9]*/cgroup; cat /proc/[0-9]*/stat 2>/dev/null; true`;

/**
 * Begins to measure the CPU of a namespace's pods. It asks the kernel, since a kubelet's figures are up to 20 s old.
 * @returns a function that gives the millicores since then, by the pods' `app.kubernetes.io/name`.
 */
export async function startCpuMeter(cluster: Cluster): Promise<() => Promise<Map<string, number>>> {
  const running = ['get', 'pods', '--field-selector', 'status.phase=Running'];
  const { items: pods } = await kubectlJson<{ items: Pod[] }>(cluster, running);
  const nodes = [...new Set(pods.map(({ spec }) => spec.nodeName ?? ''))];
  const read = async () => {
    const lists = await Promise.all(nodes.map((node) => docker('exec', node, 'sh', '-c', LIST_PROCESSES)));
    return { at: performance.now(), cpuMs: new Map(lists.flatMap((list) => [...cpuMsByPod(list)])) };
  };
  const before = await read();
  return async () => {
    const after = await read();
    const millicores = new Map<string, number>();
    for (const { metadata } of pods) {
      const name = metadata.labels['app.kubernetes.io/name'] ?? metadata.name;
      const usedMs = Math.max(0, (after.cpuMs.get(metadata.uid) ?? 0) - (before.cpuMs.get(metadata.uid) ?? 0));
      millicores.set(name, (millicores.get(name) ?? 0) + (1_000 * usedMs) / (after.at - before.at));
    }
    return millicores;
  };
}

/** Begins to measure this machine. @returns a function that gives how busy its processors were since then, in percent */
export function startMachineMeter(): () => number {
  const idleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0) / cpus().length;
  const [start, idleBefore] = [performance.now(), idleMs()];
  return () => 100 * (1 - (idleMs() - idleBefore) / (performance.now() - start));
}

/** Sums the CPU time of each pod's processes and of their children that have ended, by the pod's uid. */
function cpuMsByPod(list: string): Map<string, number> {
  const podOf = new Map([...list.matchAll(/^\/proc\/(\d+)\/cgroup:pod(.+)$/gm)].map(([, pid, uid]) => [pid, uid]));
  const cpuMs = new Map<string, number>();
  for (const [, pid, fields = ''] of list.matchAll(/^(\d+) \(.*\) (.*)$/gm)) {
    const uid = podOf.get(pid)?.replaceAll('_', '-');
    if (uid === undefined) continue;
    // These are utime, stime, cutime and cstime of proc_pid_stat(5).
    const ticks = fields.split(' ').slice(11, 15);
    cpuMs.set(uid, (cpuMs.get(uid) ?? 0) + MS_PER_TICK * ticks.reduce((sum, each) => sum + Number(each), 0));
  }
  return cpuMs;
}
