import { expect, test } from '@jest/globals';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { kubectl, kubectlJson } from '@tradewind/kubernetes/kubectl.ts';

const cluster = resolveCluster('kind', process.env);

/**
 * A script that runs in a pod of customers, with its credentials, and prints how each attempt ends. None would change
 * anything.
 */
const ATTEMPTS = `
  import { readFileSync } from 'node:fs';
  import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
  import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
  import { commandQueues, topics } from '@tradewind/contracts/topology.ts';
  import { openKafkaLog } from '@tradewind/log/kafka/log.ts';
  import { openRabbitTasks } from '@tradewind/tasks/rabbitmq/tasks.ts';
  const { env } = process;
  const ca = (file) => readFileSync(file, 'utf8');
  const sasl = { mechanism: env.KAFKA_MECHANISM ?? 'scram-sha-512', username: env.KAFKA_USERNAME, password: env.KAFKA_PASSWORD };
  const onKafka = async (use, more = {}) => {
    const log = await openKafkaLog({ brokers: env.KAFKA_BROKERS.split(','), clientId: 'attempt', tls: { ca: ca(env.KAFKA_CA_FILE) }, sasl: { ...sasl, ...more }, clock, random });
    await use(log).finally(() => log.close());
  };
  const onRabbit = async (use, url = env.RABBITMQ_URL) => {
    const tasks = await openRabbitTasks({ url, tls: { ca: ca(env.RABBITMQ_CA_FILE) }, name: 'attempt', clock, random });
    await use(tasks).finally(() => tasks.close());
  };
  const outcome = (act) => act.then(() => 'ok', (error) => error.code ?? String(error));
  console.log(JSON.stringify({
    ownTopic: await outcome(onKafka((log) => log.ends(topics.customers))),
    otherTopic: await outcome(onKafka((log) => log.read(topics.orders, 0, 0, 1))),
    otherGroup: await outcome(onKafka((log) => log.subscribe({ group: 'orders.saga', topics: [topics.customers] }, async () => undefined))),
    wrongPassword: await outcome(onKafka((log) => log.ends(topics.customers), { password: 'guessed' })),
    ownQueue: await outcome(onRabbit((tasks) => tasks.deadLetters(commandQueues.ReserveCredit, 1))),
    otherQueue: await outcome(onRabbit((tasks) => tasks.deadLetters(commandQueues.TakePayment, 1))),
    otherExchange: await outcome(onRabbit((tasks) => tasks.declare({ exchanges: [{ name: 'mine', kind: 'direct' }], queues: [], bindings: [] }))),
    wrongPasswordThere: await outcome(onRabbit(async () => undefined, env.RABBITMQ_URL.replace(/:[^:@]+@/, ':guessed@'))),
  }));
  process.exit(0);
`;

/** A service's image has only its bundle. So the script runs in a copy of its pod, which has the platform's image. */
async function runAsCustomers(script: string): Promise<string> {
  type Template = { metadata: object; spec: { containers: [{ image: string }] } };
  const deployment = await kubectlJson<{ spec: { template: Template } }>(cluster, ['get', 'deployment', 'customers']);
  const { metadata, spec } = deployment.spec.template;
  const [own] = spec.containers;
  const image = own.image.replace('/customers:', '/platform:');
  const containers = [
    { ...own, image, command: ['node'], args: ['--no-warnings', '--input-type=module', '-e', script] },
  ];
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...metadata, name: 'attempts' },
    spec: { ...spec, containers, initContainers: [], restartPolicy: 'Never' },
  };
  await kubectl(cluster, ['create', '--filename', '-'], JSON.stringify(pod));
  try {
    await kubectl(cluster, [
      'wait',
      'pod/attempts',
      '--for=jsonpath={.status.containerStatuses[0].state.terminated.reason}',
      '--timeout=90s',
    ]);
    return await kubectl(cluster, ['logs', 'attempts']);
  } finally {
    await kubectl(cluster, ['delete', 'pod', 'attempts']);
  }
}

test("a service's users work on its own topic and queues, and on nobody else's", async () => {
  expect(JSON.parse(await runAsCustomers(ATTEMPTS))).toEqual({
    ownTopic: 'ok',
    otherTopic: 'log-forbidden',
    otherGroup: 'log-forbidden',
    wrongPassword: 'log-credentials-refused',
    ownQueue: 'ok',
    otherQueue: 'tasks-forbidden',
    otherExchange: 'tasks-forbidden',
    wrongPasswordThere: 'tasks-credentials-refused',
  });
});
