import { once } from 'node:events';
import { kubectl, kubectlProcess, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { Kafka, logLevel, type Admin, type Producer } from 'kafkajs';
import { DeploymentSizes } from '../../e2e/kind/harness/deployment-sizes.ts';
import { applyCrd, installOperator } from '../../e2e/kind/harness/helm.ts';
import { loadImages } from '../../e2e/kind/harness/images.ts';
import { BROKER, GROUP_PREFIX, kafka, NAMESPACE, PLATFORM_IMAGE, program, type ScalerName } from './objects.ts';

const PARTITIONS = 32;
const SCALERS: ScalerName[] = ['operator', 'keda', 'hpa'];

/** A test installation of Kafka and the operator, in a separate namespace. */
export class TestCluster {
  readonly cluster: Cluster;
  readonly producer: Producer;
  readonly admin: Admin;
  readonly sizes: DeploymentSizes;
  readonly #stopped = new AbortController();

  private constructor(cluster: Cluster, client: Kafka) {
    this.cluster = cluster;
    this.producer = client.producer();
    this.admin = client.admin();
    this.sizes = new DeploymentSizes(cluster);
  }

  static async open(context: string | undefined): Promise<TestCluster> {
    const cluster = await createNamespace(context);
    const [port = 0] = await findFreePorts(1);
    await apply(cluster, [...kafka(port), program()]);
    await kubectl(cluster, ['rollout', 'status', 'deployment/kafka', '--timeout=120s']);
    await loadImages(cluster, [PLATFORM_IMAGE]);
    await installOperator(cluster, PLATFORM_IMAGE, { 'kafka.brokers': BROKER });
    const opened = new TestCluster(
      cluster,
      new Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.NOTHING, retry: { retries: 20 } }),
    );
    void opened.#forward(port);
    await opened.admin.connect();
    await opened.producer.connect();
    await opened.admin.createTopics({
      topics: SCALERS.map((name) => ({ topic: `${GROUP_PREFIX}${name}`, numPartitions: PARTITIONS })),
    });
    return opened;
  }

  async close(): Promise<void> {
    await this.producer.disconnect();
    await this.admin.disconnect();
    this.#stopped.abort();
    await this.sizes.stop();
    await kubectl(this.cluster, ['delete', 'namespace', this.cluster.namespace, '--wait=false']);
  }

  apply(objects: object[]): Promise<unknown> {
    return apply(this.cluster, objects);
  }

  remove(object: object): Promise<unknown> {
    return kubectl(this.cluster, ['delete', '--ignore-not-found', '--filename', '-'], JSON.stringify(object));
  }

  /** Commits positions in the empty topic for a consumer's group, as if the consumer had run. */
  async markAsRead(name: ScalerName): Promise<void> {
    const group = `${GROUP_PREFIX}${name}`;
    const partitions = Array.from({ length: PARTITIONS }, (_, partition) => ({ partition, offset: '0' }));
    await this.admin.setOffsets({ groupId: group, topic: group, partitions });
  }

  /** Records that a group has not handled. */
  async lag(group: string): Promise<number> {
    const [ends, [handled]] = await Promise.all([
      this.admin.fetchTopicOffsets(group),
      this.admin.fetchOffsets({ groupId: group, topics: [group] }),
    ]);
    const done = new Map(handled?.partitions.map(({ partition, offset }) => [partition, Math.max(0, Number(offset))]));
    return ends.reduce((sum, { partition, offset }) => sum + Number(offset) - (done.get(partition) ?? 0), 0);
  }

  async #forward(port: number): Promise<void> {
    const command = ['port-forward', '--address', '127.0.0.1', 'deployment/kafka', `${port}:${port}`];
    while (!this.#stopped.signal.aborted) {
      const child = kubectlProcess(this.cluster, command);
      const end = () => void child.kill();
      this.#stopped.signal.addEventListener('abort', end, { once: true });
      child.stdout?.resume();
      child.stderr?.resume();
      await once(child, 'exit');
      this.#stopped.signal.removeEventListener('abort', end);
    }
  }
}

/** Creates the benchmarks' namespace anew, and installs the operator's CRD. */
export async function createNamespace(context: string | undefined): Promise<Cluster> {
  const cluster: Cluster = { namespace: NAMESPACE, ...(context !== undefined && { context }) };
  await kubectl(cluster, ['delete', 'namespace', cluster.namespace, '--ignore-not-found']);
  await kubectl(cluster, ['create', 'namespace', cluster.namespace]);
  await applyCrd(cluster);
  return cluster;
}

export function apply(cluster: Cluster, items: object[]): Promise<string> {
  return kubectl(cluster, ['apply', '--filename', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
}
