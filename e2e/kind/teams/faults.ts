import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { runJob } from '@tradewind/kubernetes/job/run.ts';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { report } from '../../../test/bed/experiment.ts';
import { PodProcess, readyPodOf } from '../harness/pods.ts';
import { untilAnswered } from '../own-system/scenes.ts';
import { reportPrinted, type Stage } from './stage.ts';

/** The program hangs for three times the deadline of its calls. */
const HANG_MS = 15_000;
const [PARCELS, PLACES] = [10, 40];

/** This script is another team's producer. It sends each scan twice. */
const SCANNER = `
  const { env } = process;
  const ssl = { ca: require('fs').readFileSync(env.KAFKA_CA_FILE) };
  const sasl = { mechanism: env.KAFKA_MECHANISM, username: 'scanner', password: env.KAFKA_PASSWORD };
  const producer = new (require('kafkajs').Kafka)({ brokers: [env.KAFKA_BROKERS], ssl, sasl, logLevel: 0 }).producer();
  producer.connect().then(async () => {
    for (let place = 0; place < ${PLACES}; place += 1) {
      const messages = Array.from({ length: 2 * ${PARCELS} }, (_, at) => 'scanned-' + (at % ${PARCELS})).map((key) => ({
        key, value: JSON.stringify({ parcelId: key, scanId: key + '-' + place, place: String(place) }),
      }));
      await producer.send({ topic: 'scans', messages });
      await require('timers/promises').setTimeout(500);
    }
    await producer.disconnect();
  });`;

/** Kills the Python program, and then stops it for a while, so that it gets to calls that were given up. */
export async function failProgram({ system, cluster, client, senders }: Stage): Promise<void> {
  await system.kill('routing-program');
  await senders.send('after-kill');
  await untilAnswered(client, '/parcels/after-kill', /confirmed/);
  const program = await PodProcess.of(await readyPodOf(cluster, 'routing-program'));
  await program.signal('STOP');
  await senders.send('in-hang');
  await sleep(HANG_MS);
  const { outcome } = await client.call<{ outcome?: string }>('/parcels/in-hang');
  const continuedAt = await program.signal('CONT');
  await untilAnswered(client, '/parcels/in-hang', /confirmed/);
  const says = `a parcel that waited was shipped ${Date.now() - continuedAt} ms after the hang`;
  report('the Python pod is killed and hung', { holds: !outcome, says });
}

/** Kills the service that reads the topic of scans, while a producer writes to it. */
export async function killSource({ system, cluster, shipping, client }: Stage): Promise<void> {
  const env = { KAFKA_PASSWORD: await addScanner(cluster) };
  const [code] = await Promise.all([
    runJob(cluster, { cronJob: 'operator', args: ['--no-warnings', '--eval', SCANNER], env, onLine: console.log }),
    untilAnswered(client, '/parcels/scanned-0/trail', /"5"/).then(() => system.kill('shipping')),
  ]);
  assert.equal(code, 0);
  const trails = new Set<string>();
  for (let at = 0; at < PARCELS; at += 1) {
    await untilAnswered(client, `/parcels/scanned-${at}/trail`, new RegExp(`"${PLACES - 1}"`));
    trails.add((await client.call<{ places: string[] }>(`/parcels/scanned-${at}/trail`)).places.join());
  }
  const holds = [...trails].join(' ') === Array.from({ length: PLACES }, (_, place) => place).join();
  const says = holds ? `each of ${PARCELS * PLACES} scans has one effect, in its order` : [...trails].join(' ');
  report("the source's consumer is killed", { holds, says });
  reportPrinted("the source's lag", await shipping.tradewind('status'), /shipping.source.scans +0/);
}

/** Creates the topic and its producer's user. @returns that user's password */
async function addScanner(cluster: Cluster): Promise<string> {
  const resource = (kind: string, name: string, spec: object) => ({
    apiVersion: 'kafka.strimzi.io/v1',
    kind,
    metadata: { name, labels: { 'strimzi.io/cluster': 'kafka' } },
    spec,
  });
  const acls = [
    { resource: { type: 'topic', name: 'scans', patternType: 'literal' }, operations: ['Write', 'Describe'] },
  ];
  const items = [
    resource('KafkaTopic', 'scans', { partitions: 3 }),
    resource('KafkaUser', 'scanner', {
      authentication: { type: 'scram-sha-512' },
      authorization: { type: 'simple', acls },
    }),
  ];
  await kubectl(cluster, ['apply', '--filename', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await kubectl(cluster, ['wait', '--for=condition=Ready', '--timeout=120s', 'kafkatopic/scans', 'kafkauser/scanner']);
  return atob(await kubectl(cluster, ['get', 'secret', 'scanner', '--output=jsonpath={.data.password}']));
}
