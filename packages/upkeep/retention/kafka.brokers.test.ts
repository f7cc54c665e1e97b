import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { createService } from '@tradewind/core/services/runtime/create-service.ts';
import { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import { KafkaLogs } from '@tradewind/log/conformance/kafka-logs.ts';
import kafkajs from 'kafkajs';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { aggregate, contract, id, post, service, z } from 'tradewind';
import { startSecuredKafka, type SecuredKafka } from '../../../test/brokers/secured-kafka.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { runPass } from './pass.ts';

const { AclResourceTypes: RESOURCE, AclPermissionTypes: PERMISSION } = kafkajs;
const KEPT = { retention: '10s' } as const;
const SLOWNESS_FACTOR = { withinMs: 100_000, everyMs: 500 };
const USERS = ['narrow', 'wide', 'whole'];
const SETTINGS = {
  // A segment spans more than the period, so the first notice after a cut does not close it.
  'log.roll.ms': '20000',
  'log.retention.check.interval.ms': '200',
  'log.initial.task.delay.ms': '200',
  'log.segment.delete.delay.ms': '0',
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
};

let server: SecuredKafka;
const logs = new KafkaLogs(() => ({ brokers: server.brokers }));
const stops: (() => Promise<void>)[] = [];

const rule = (
  user: string,
  resourceType: kafkajs.AclResourceTypes,
  resourceName: string,
  permissionType = PERMISSION.ALLOW,
) => ({
  principal: `User:${user}`,
  host: '*',
  operation: kafkajs.AclOperationTypes[resourceType === RESOURCE.TOPIC ? 'ALL' : 'DESCRIBE'],
  resourcePatternType: kafkajs.ResourcePatternTypes.LITERAL,
  resourceType,
  resourceName,
  permissionType,
});

beforeAll(async () => {
  server = await startSecuredKafka(Object.fromEntries(USERS.map((user) => [user, `${user}-secret`])), SETTINGS);
  const acl = [
    ...USERS.map((user) => rule(user, RESOURCE.TOPIC, '*')),
    ...['wide', 'whole'].flatMap((user) => [
      rule(user, RESOURCE.GROUP, '*'),
      rule(user, RESOURCE.GROUP, 'denied', PERMISSION.DENY),
    ]),
    rule('whole', RESOURCE.CLUSTER, 'kafka-cluster'),
  ];
  await server.administer((admin) => admin.createAcls({ acl }));
});
afterAll(async () => {
  await Promise.all(stops.map((stop) => stop()));
  await logs.close();
  await server.remove();
});

/** Starts a service on Kafka, with its store in memory, and gives each partition events that have the service's name in their ids. */
async function startNotes(name: string, client: 'kafkajs' | 'platformatic') {
  const data = z.object({ noteId: id });
  const notes = contract(name, { commands: { Write: data }, events: { Written: data } });
  const note = aggregate(notes, 'note', {
    id: 'noteId',
    initial: {},
    decide: { Write: (each) => notes.Written(each) },
    evolve: {},
  });
  const declared = service(notes, [note, post('/notes', notes.Write)], KEPT);
  const logged: string[] = [];
  const runtime = {
    clock,
    random,
    logger: pino({ level: 'warn' }, { write: (line) => void logged.push(line) }),
    metrics: new Registry(),
  };
  const logOf = (username: string) =>
    logs.open({ client, sasl: { mechanism: 'plain', username, password: `${username}-secret` } });
  const inMemory = new SystemMemory().portsOf(declared, runtime);
  const ports = { ...inMemory, log: await logOf('admin') };
  const running = createService(declared, ports, runtime, {});
  await running.start();
  stops.push(async () => {
    await running.stop();
    await Promise.all([inMemory.log?.close(), inMemory.tasks?.close()]);
  });
  const handle = createServiceHandler(running, runtime);
  for (let n = 0; n < 20; n += 1) {
    const headers = { 'x-caller': 'operator:olga', 'idempotency-key': random.id(), 'content-type': 'application/json' };
    await handle({ method: 'POST', path: '/notes', headers, body: Buffer.from(`{"noteId":"marker-${name}-${n}"}`) });
  }
  return {
    topic: `tradewind.${name}`,
    log: ports.log,
    logged,
    async pass(user: string, { dryRun = true, ignoresUnseenGroups = false } = {}) {
      const log = await logOf(user);
      const job = {
        system: { services: [declared], ...KEPT },
        runtime,
        portsOf: () => ({ ...ports, log }),
        ignoresUnseenGroups,
      };
      const { blockers, services } = await runPass(job, { dryRun }).finally(() => log.close());
      return { records: services[0]?.records, causes: blockers.map(({ why }) => why.split(':')[0]) };
    },
  };
}

/** Runs one of Kafka's own tools for the share group `sharing`. */
function runShareTool(tool: string, topic: string, ...args: string[]): Promise<string> {
  const java = ['java', '-cp', '/opt/kafka/lib/*:/opt/kafka/libs/*', `org.apache.kafka.tools.consumer.${tool}`];
  return server.exec(...java, '--bootstrap-server', 'localhost:9095', '--group', 'sharing', '--topic', topic, ...args);
}

async function findFilesWith(text: string): Promise<string[]> {
  const found = await server.exec('sh', '-c', `grep -rls ${text} /var/lib/kafka /tmp || true`);
  return found.split('\n').filter(Boolean);
}

describe.each(['kafkajs', 'platformatic'] as const)('retention through %s', (client) => {
  let notes: Awaited<ReturnType<typeof startNotes>>;

  beforeAll(async () => {
    notes = await startNotes(`read-${client}`, client);
    await waitUntil('the events are old', async () => (await notes.pass('admin')).records === 20, SLOWNESS_FACTOR);
    await notes.log.seek('denied', notes.topic, 'end');
  });

  test.each([
    ['narrow', 'Kafka hides the groups of other readers, which may need old records'],
    ['whole', 'Kafka does not show how far denied has read'],
  ])('the user %s cuts nothing, unless the risk is accepted: %s', async (user, cause) => {
    expect(await notes.pass(user, { dryRun: false })).toEqual({ records: 0, causes: [cause] });
    expect(await notes.pass(user, { ignoresUnseenGroups: true })).toEqual({ records: 20, causes: [] });
  });

  test('a user with the rights of 0.6.0 goes on, and is told what it cannot see', async () => {
    expect(await notes.pass('wide')).toEqual({ records: 20, causes: [] });
    expect(notes.logged.join()).toContain('Retention cannot see a group');
  });

  test('a share group holds back what it has not read', async () => {
    await runShareTool('group.ShareGroupCommand', notes.topic, '--reset-offsets', '--to-earliest', '--execute');
    expect(await notes.pass('wide')).toEqual({ records: 0, causes: [`sharing has not read all of ${notes.topic}`] });
    await runShareTool('ConsoleShareConsumer', notes.topic, '--max-messages', '20');
    expect(await notes.pass('wide')).toEqual({ records: 20, causes: [] });
  });

  test("the events of an idle topic leave the broker's disk", async () => {
    const idle = await startNotes(`idle-${client}`, client);
    const countFiles = async () => (await findFilesWith(`marker-idle-${client}`)).length;
    await waitUntil('each partition has events', async () => (await countFiles()) === 4, SLOWNESS_FACTOR);
    await waitUntil(
      'no file has an event',
      async () => (await idle.pass('wide', { dryRun: false }).then(countFiles)) === 0,
      SLOWNESS_FACTOR,
    );
  });
});
