import { kubectl, kubectlJson, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { isReady, type Pod } from '../../../e2e/kind/harness/pods.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';

/** Each look at the pods starts a kubectl, which takes CPU from what is measured. */
const WAITING = { withinMs: 240_000, everyMs: 1_000 };

type LimitedPod = Pod & { status: { containerStatuses?: { resources?: { limits?: { cpu?: string } } }[] } };

/** Returns the CPU limit of a pod that is to be the bottleneck: MILLICORES, or else 70. */
export function smallLimit(env = process.env): number {
  const millicores = Number(env.MILLICORES || 70);
  if (!Number.isInteger(millicores) || millicores < 10)
    throw new Error(`MILLICORES=${env.MILLICORES} must be a whole number, 10 or more.`);
  return millicores;
}

/** A Deployment whose container and whose label `app.kubernetes.io/name` have its name. */
export class Workload {
  readonly #cluster: Cluster;
  readonly #name: string;
  readonly #signal: AbortSignal;

  /** @param signal once it has aborted, every change but the restoring one is refused */
  constructor(cluster: Cluster, name: string, signal: AbortSignal) {
    this.#cluster = cluster;
    this.#name = name;
    this.#signal = signal;
  }

  /**
   * Returns a function that restores the Deployment as it is now. It also restores who manages which field: Helm 4
   * refuses to change a field that kubectl has written.
   */
  async remember(): Promise<() => Promise<void>> {
    const { spec, metadata } = await kubectlJson<{ spec: { replicas: number }; metadata: { managedFields: object[] } }>(
      this.#cluster,
      ['get', 'deployment', this.#name, '--show-managed-fields'],
    );
    const replace = (path: string, value: object) => this.#patch('json', [{ op: 'replace', path, value }]);
    return async () => {
      await replace('/spec', spec);
      await replace('/metadata/managedFields', metadata.managedFields);
      await this.untilRolledOut();
    };
  }

  /** Sets the number of pods, and waits until there are exactly so many. */
  async scale(replicas: number): Promise<void> {
    this.#signal.throwIfAborted();
    await this.#patch('merge', { spec: { replicas } });
    await this.untilRolledOut();
  }

  /**
   * Replaces the pods by new ones with this CPU request. Since their template differs, restoring the Deployment also
   * replaces every pod that got a limit.
   */
  async startAnew(replicas: number, requestedMillicores: number): Promise<void> {
    await this.scale(1);
    const container = { name: this.#name, resources: { requests: { cpu: `${requestedMillicores}m` } } };
    const annotations = { 'kubectl.kubernetes.io/restartedAt': new Date().toISOString() };
    await this.#patch('strategic', {
      spec: { template: { metadata: { annotations }, spec: { containers: [container] } } },
    });
    await this.#untilAvailable();
    await this.scale(replicas);
  }

  /** Starts a rollout of another image, and does not wait for it. */
  async setImage(image: string): Promise<void> {
    this.#signal.throwIfAborted();
    await kubectl(this.#cluster, ['set', 'image', `deployment/${this.#name}`, `${this.#name}=${image}`]);
  }

  /**
   * Limits the CPU of the running pods in place, which needs Kubernetes 1.33. A pod that had a small limit from its
   * start would take minutes to start and to compile its code.
   */
  async limitCpu(millicores: number): Promise<void> {
    this.#signal.throwIfAborted();
    const container = { name: this.#name, resources: { limits: { cpu: `${millicores}m` } } };
    const resize = ['--subresource', 'resize', '--patch', JSON.stringify({ spec: { containers: [container] } })];
    for (const { metadata } of await this.#pods())
      await kubectl(this.#cluster, ['patch', 'pod', metadata.name, ...resize]);
    await waitUntil(
      `the kubelet limits the pods of ${this.#name} to ${millicores}m`,
      async () => (await this.#pods()).every((pod) => limitOf(pod) === millicores),
      { ...WAITING, withinMs: 90_000 },
    );
  }

  /** Waits until the Deployment's pods are ready, and those that it no longer wants are gone. */
  async untilRolledOut(): Promise<void> {
    await this.#untilAvailable();
    await waitUntil(
      `the old pods of ${this.#name} end`,
      async () => (await this.#pods()).every((pod) => isReady(pod) && pod.metadata.deletionTimestamp === undefined),
      WAITING,
    );
  }

  async #untilAvailable(): Promise<void> {
    await kubectl(this.#cluster, ['rollout', 'status', `deployment/${this.#name}`, `--timeout=${WAITING.withinMs}ms`]);
  }

  /** Lists the running pods, terminating ones too. Those of migration Jobs have the same name, and are left out. */
  async #pods(): Promise<LimitedPod[]> {
    const selector = `app.kubernetes.io/name=${this.#name},pod-template-hash`;
    const pods = ['get', 'pods', '--selector', selector, '--field-selector', 'status.phase=Running'];
    return (await kubectlJson<{ items: LimitedPod[] }>(this.#cluster, pods)).items;
  }

  async #patch(type: 'json' | 'merge' | 'strategic', patch: object): Promise<void> {
    await kubectl(this.#cluster, ['patch', 'deployment', this.#name, '--type', type, '--patch', JSON.stringify(patch)]);
  }
}

/** Returns the CPU limit that a pod's container really has, in millicores; NaN without one. */
function limitOf({ status }: LimitedPod): number {
  const cpu = status.containerStatuses?.[0]?.resources?.limits?.cpu ?? '';
  return Number.parseFloat(cpu) * (cpu.endsWith('m') ? 1 : 1_000);
}
