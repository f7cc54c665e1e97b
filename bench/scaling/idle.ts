import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { installRelease } from '../../compat/checkout.ts';
import { findRelease } from '../../compat/releases.ts';
import { startKafka } from '../../test/brokers/containers.ts';
import type { Benchmark } from '../benchmark.ts';
import { row, type BenchmarkRow } from '../result.ts';
import { IdleResources, WITH_OWN_TOPIC } from './idle-resources.ts';
import { startOperator, type OperatorProcess } from './operator-process.ts';
import { createNamespace } from './test-cluster.ts';
import { findCluster } from './with-test-cluster.ts';

interface Size {
  resources: number;
  /** The wait before the CPU is measured. It lasts until all resources are idle. */
  warmUpMs: number;
  windowMs: number;
  wakings: number;
}

interface Measured {
  /** The CPU of each window, in thousandths of a core. */
  cpu: number[];
  wakingMs: number[];
}

const ROOT = path.join(import.meta.dirname, '../..');
/** The last release that polls Kafka for each resource. */
const PEER = '0.3.0';
const WINDOWS = 4;
const FULL: Size = { resources: 500, warmUpMs: 30_000, windowMs: 25_000, wakings: WITH_OWN_TOPIC };
const SHORT: Size = { resources: 3, warmUpMs: 7_000, windowMs: 500, wakings: 2 };

/** Measures what idle resources cost the operator, and how soon one of them is scaled when work arrives. */
export const idle: Benchmark = async ({ short, say }) => {
  const found = await findCluster(say, { peers: false });
  if (!found) return undefined;
  const released = await installRelease(findRelease(PEER));
  await using cleanUp = new AsyncDisposableStack();
  const cluster = await createNamespace(found.context);
  cleanUp.defer(async () => void (await kubectl(cluster, ['delete', 'namespace', cluster.namespace, '--wait=false'])));
  const kafka = cleanUp.adopt(await startKafka(), (each) => each.remove());
  const resources = cleanUp.adopt(await IdleResources.open(cluster, kafka.brokers), (each) => each.close());
  const size = short ? SHORT : FULL;
  const measureAt = async (root: string) => {
    const operator = await startOperator(root, cluster, kafka.brokers);
    const measured = await measure(operator, resources, size).finally(() => operator.stop());
    say(`  ${root === ROOT ? 'Tradewind' : PEER}, ${size.resources} resources: ${JSON.stringify(measured)}`);
    return measured;
  };
  await resources.growTo(size.resources);
  const rows = rowsOf(size, await measureAt(ROOT), await measureAt(released));
  return { title: 'An operator with nothing to do', method, runs: WINDOWS, rows, limits };
};

async function measure(operator: OperatorProcess, resources: IdleResources, size: Size): Promise<Measured> {
  await resources.untilManaged();
  await sleep(size.warmUpMs);
  const measured: Measured = { cpu: [], wakingMs: [] };
  for (let window = 0; window < WINDOWS; window += 1) {
    const [at, cpuMs] = [performance.now(), operator.cpuMs()];
    await sleep(size.windowMs);
    measured.cpu.push(Math.round((1_000 * (operator.cpuMs() - cpuMs)) / (performance.now() - at)));
  }
  for (let at = 0; at < size.wakings; at += 1) {
    await sleep(Math.random() * 1_000); // The records must not arrive in step with the operator's polls.
    measured.wakingMs.push(await resources.measureWaking(at));
  }
  return measured;
}

function rowsOf({ resources }: Size, ours: Measured, theirs: Measured): BenchmarkRow[] {
  const compare = (field: keyof Measured) =>
    ({ better: 'lower', unpaired: true, ours: ours[field], peer: { name: PEER, values: theirs[field] } }) as const;
  return [
    row({
      what: `${resources} idle resources: CPU`,
      unit: '1/1000 core',
      ...compare('cpu'),
      goal: { atMost: 50 },
    }),
    row({ what: `${resources} idle resources: a record wakes a Deployment`, unit: 'ms', ...compare('wakingMs') }),
  ];
}

const method =
  'The operator runs as a process on this machine, with the flags of its chart, against a cluster of kind and one Kafka broker in a container. ' +
  'Each resource scales a Deployment without pods by the lag of its own consumer group, in one of 30 topics with 32 partitions. ' +
  'The CPU is that of the process, in four consecutive windows. Then 20 resources get a record, one after another; the time is that from its acknowledgement until a watch shows the Deployment at one replica.';

const limits =
  'Idle groups are read together, with two requests to each broker: ten times a second, and every 2 s for 500 groups. ' +
  'Beside that, two idle resources a second are reconciled in full, the Lease is renewed twice a second, and garbage is collected. Only `kafkaLag` on Kafka is watched like this: a resource with another signal is polled.';
