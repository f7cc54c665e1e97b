import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { KIND_CONFIG } from '../generate.ts';
import type { Say } from '../rollout/cluster.ts';
import { runProgram } from '../rollout/programs.ts';
import { readTemplate } from '../toolkit.ts';
import { inspectMachine } from './machine.ts';
import { judgeMachine } from './requirements.ts';

export interface CheckOptions {
  say: Say;
  /** Whether a machine on which the cluster is likely to fail is refused. Otherwise it gets a warning. */
  isStrict: boolean;
}

/**
 * Checks the machine and creates a kind cluster, unless that exists.
 * @param root the folder with kind's configuration. Without that file, the one that `generate` writes is used.
 * @returns whether the cluster is new
 * @throws Error in one line
 */
export async function ensureKindCluster(root: string, name: string, options: CheckOptions): Promise<boolean> {
  // If kind or Docker is missing, the check below names the cure.
  const clusters = await runProgram('kind', ['get', 'clusters']).catch(() => '');
  if (clusters.split('\n').includes(name)) return false;
  await checkMachine(options);
  options.say(`Making the kind cluster ${name}`);
  const file = path.join(root, KIND_CONFIG);
  const input = existsSync(file) ? readFileSync(file, 'utf8') : readTemplate(KIND_CONFIG);
  await runProgram('kind', ['create', 'cluster', '--name', name, '--config', '-'], { input });
  await favourNetwork(name);
  return true;
}

/** Names all that is amiss on this machine, each with its cure. @throws Error in one line, for the last obstacle */
export async function checkMachine({ say, isStrict }: CheckOptions): Promise<void> {
  const findings = judgeMachine(await inspectMachine());
  const obstacle = findings.findLast(({ weight }) => weight === 'fatal' || (isStrict && weight === 'risk'));
  for (const finding of findings) if (finding !== obstacle) say(finding.message);
  if (obstacle) throw new Error(obstacle.message);
}

/** Gives kind's network the CPU time and memory that it needs on a busy machine. */
export async function favourNetwork(name: string): Promise<void> {
  const system = { context: `kind-${name}`, namespace: 'kube-system' };
  // kind's kube-proxy requests no CPU. A busy node then gives it almost none, and Services lead to pods that are gone.
  await kubectl(system, ['set', 'resources', 'daemonset', '--selector', 'k8s-app=kube-proxy', '--requests', 'cpu=50m']);
  // Under a NetworkPolicy, each new connection waits for kindnet, which has a tenth of a core and 50 MiB up to kind 0.32.
  // kind 0.33 has dropped both limits. A cluster with another network has no kindnet.
  const kindnet = await kubectl(system, ['get', 'daemonset', 'kindnet', '--ignore-not-found', '--output', 'name']);
  const patch = [{ op: 'add', path: '/spec/template/spec/containers/0/resources/limits', value: {} }];
  if (kindnet) await kubectl(system, ['patch', kindnet, '--type', 'json', '--patch', JSON.stringify(patch)]);
}
