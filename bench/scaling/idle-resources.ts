import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { message } from '@tradewind/log/conformance/harness.ts';
import { openKafkaLog } from '@tradewind/log/kafka/log.ts';
import type { Log } from '@tradewind/log/port.ts';
import { DeploymentSizes } from '../../e2e/kind/harness/deployment-sizes.ts';
import { consumer, scaler } from './objects.ts';
import { apply } from './test-cluster.ts';

/** The first resources have a topic each, so that a record concerns only one of them. The others share topics. */
export const WITH_OWN_TOPIC = 20;
const SHARED_TOPICS = 10;
const PARTITIONS = 32;
const PAGE = 100;
/** On a busy machine, the API server takes minutes to store the status of all resources. */
const WITHIN_MS = 600_000;

const nameOf = (at: number) => `idle-${at}`;
const topicOf = (at: number) => (at < WITH_OWN_TOPIC ? nameOf(at) : `shared-${at % SHARED_TOPICS}`);

/** Deployments at zero replicas, each scaled by the lag of its own consumer group. */
export class IdleResources {
  readonly #cluster: Cluster;
  readonly #sizes: DeploymentSizes;
  readonly #log: Log;
  #count = 0;

  private constructor(cluster: Cluster, log: Log) {
    this.#cluster = cluster;
    this.#sizes = new DeploymentSizes(cluster);
    this.#log = log;
  }

  static async open(cluster: Cluster, brokers: string[]): Promise<IdleResources> {
    const options = { brokers, clientId: 'bench', clock, random, tryMs: WITHIN_MS };
    return new IdleResources(cluster, await openKafkaLog(options));
  }

  async growTo(count: number): Promise<void> {
    while (this.#count < count) {
      const added = Array.from({ length: Math.min(PAGE, count - this.#count) }, (_, at) => this.#count + at);
      for (const name of new Set(added.map(topicOf))) await this.#log.ensureTopics([{ name, partitions: PARTITIONS }]);
      await Promise.all(added.map((at) => this.#log.seek(nameOf(at), topicOf(at), 'end')));
      await apply(
        this.#cluster,
        added.map(nameOf).flatMap((name) => [deployment(name), resource(name)]),
      );
      this.#count += added.length;
    }
  }

  /** Waits until the status of each resource says that its signal was read. */
  async untilManaged(): Promise<void> {
    const output = 'jsonpath={.items[*].status.conditions[?(@.type=="Ready")].reason}';
    for (const end = Date.now() + WITHIN_MS; Date.now() < end; await sleep(3_000)) {
      const reasons = await kubectl(this.#cluster, ['get', 'resilientservices', '--output', output]);
      if (reasons.match(/FollowsSignals/g)?.length === this.#count) return;
    }
    throw new Error('The operator does not get round to all resources.');
  }

  /**
   * Publishes a record for a resource with a topic of its own, and makes the resource idle again afterwards.
   * @returns the milliseconds until its Deployment was set to one replica
   */
  async measureWaking(at: number): Promise<number> {
    const name = nameOf(at);
    await this.#log.publish(name, [message('key', at)]);
    const since = Date.now();
    const woken = await this.#untilSize(name, 1, since);
    await this.#log.seek(name, name, 'end');
    await this.#untilSize(name, 0, Date.now());
    return woken - since;
  }

  async close(): Promise<void> {
    await Promise.all([this.#log.close(), this.#sizes.stop()]);
  }

  async #untilSize(name: string, replicas: number, since: number): Promise<number> {
    const at = await this.#sizes.until(name, replicas, { since, withinMs: WITHIN_MS });
    if (at === undefined) throw new Error(`${name} was not set to ${replicas} replicas.`);
    return at;
  }
}

/** Builds a Deployment that is paused, so that it starts no pods at any size. */
function deployment(name: string): object {
  const { spec, ...rest } = consumer('operator') as { spec: object };
  return { ...rest, metadata: { name }, spec: { ...spec, replicas: 0, paused: true } };
}

function resource(name: string): object {
  const { spec, ...rest } = scaler('operator', { calmSeconds: 0 }) as { spec: object };
  const signals = [{ kafkaLag: { group: name, perReplica: 1_000 } }];
  return { ...rest, metadata: { name }, spec: { ...spec, deployment: name, minReplicas: 0, signals } };
}
