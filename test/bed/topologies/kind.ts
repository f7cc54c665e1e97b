import path from 'node:path';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { openPortForward } from '@tradewind/kubernetes/kubectl/port-forward.ts';
import { isReady, PodProcess, podsOf, untilReady, untilRestarted } from '../../../e2e/kind/harness/pods.ts';
import { removeNamespace } from '../../../e2e/kind/harness/remove-namespace.ts';
import { RunningSystem } from '../running-system.ts';

const WITHIN_MS = 120_000;

/** A system that `tradewind deploy` has put into the kind cluster CLUSTER, in a namespace named as the project's folder. */
export class KindSystem extends RunningSystem {
  readonly cluster = resolveCluster('kind', {
    CLUSTER: process.env.CLUSTER,
    NAMESPACE: path.basename(this.project.folder),
  });
  #origin = '';

  async start(): Promise<void> {
    const { project, cluster } = this;
    if (this.options.processes) throw new Error("On kind, set `replicas` in the project's deploy/values.yaml.");
    Object.assign(project.env, { TOPOLOGY: 'kind', CONTEXT: cluster.context, NAMESPACE: cluster.namespace });
    if (process.env.E2E_KEEP !== '1') project.bed.defer(() => removeNamespace(cluster));
    await this.deploy();
    const gateway = await openPortForward(cluster, 'gateway', 8080);
    project.bed.defer(() => gateway.close());
    this.#origin = gateway.origin;
  }

  origin(): string {
    return this.#origin;
  }

  async kill(service: string, replica = 0): Promise<void> {
    const pods = (await podsOf(this.cluster, service)).filter(isReady);
    const pod = pods[replica]!;
    await (await PodProcess.of(pod)).signal('KILL');
    await untilRestarted(this.cluster, service, { pod, withinMs: WITHIN_MS });
    await untilReady(this.cluster, service, { count: pods.length, withinMs: WITHIN_MS });
  }

  async roll(): Promise<void> {
    await this.deploy();
  }

  /** Deploys the project's present files. @returns the images that were built */
  async deploy(): Promise<string[]> {
    const printed = await this.project.tradewind('deploy', '--json', ...(this.options.args ?? []));
    return (JSON.parse(printed) as { images: string[] }).images;
  }
}
