import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { orders } from '@tradewind/contracts/orders.ts';
import { readPage, type PageRequest } from '@tradewind/core/feed/read-page.ts';
import { openKafkaLog } from '@tradewind/log/kafka/log.ts';
import type { Log, Message } from '@tradewind/log/port.ts';
import { encode } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import kafkajs from 'kafkajs';
import { ADMIN, startSecuredKafka, type SecuredKafka } from '../brokers/secured-kafka.ts';

const TOPIC = 'tradewind.orders';
const root = path.resolve(import.meta.dirname, '../..');
const folder = mkdtempSync(path.join(tmpdir(), 'listeners-'));
let kafka: SecuredKafka;
let log: Log;

function message({ type, definition }: EventType, orderId: string, data: object): Message {
  const lineage = { partitionkey: orderId, correlationid: orderId, causationid: orderId };
  const attributes = { ...lineage, id: `${orderId}-${type}`, source: '/tradewind/orders', now: clock.now() };
  const event = encode(definition, { orderId, customerId: 'c-1', ...data }, attributes);
  return { key: orderId, envelope: { ...event, subject: `order-${orderId}` } };
}

const confirmed = (orderId: string) =>
  message(orders.OrderConfirmed, orderId, { total: { amount: 2_500, currency: 'EUR' } });

beforeAll(async () => {
  // The listener that has both TLS and PLAIN asks for no client certificate here, as on compose.
  const settings = { 'listener.name.both.ssl.client.auth': 'none', 'group.initial.rebalance.delay.ms': '0' };
  kafka = await startSecuredKafka({ insights: 'secret' }, settings);
  const { AclResourceTypes, AclOperationTypes, AclPermissionTypes, ResourcePatternTypes } = kafkajs;
  const mayRead = (resourceType: kafkajs.AclResourceTypes, resourceName: string) => ({
    resourceType,
    resourceName,
    resourcePatternType: ResourcePatternTypes.LITERAL,
    principal: 'User:insights',
    host: '*',
    operation: AclOperationTypes.READ,
    permissionType: AclPermissionTypes.ALLOW,
  });
  const acl = [mayRead(AclResourceTypes.TOPIC, TOPIC), mayRead(AclResourceTypes.GROUP, 'insights')];
  await kafka.administer((admin) => admin.createAcls({ acl }));
  log = await openKafkaLog({ brokers: kafka.brokers, sasl: ADMIN, clientId: 'orders', clock, random });
}, 180_000);
afterAll(async () => {
  await log.close();
  await kafka.remove();
  rmSync(folder, { recursive: true });
});

test('the listener of docs/build/listeners.md prints each confirmed order once, with only the rights to read', async () => {
  await log.ensureTopics([{ name: TOPIC, partitions: 4 }]);
  const cancelled = message(orders.OrderCancelled, 'o-2', { reason: 'customer' });
  await log.publish(TOPIC, [confirmed('o-1'), confirmed('o-1'), cancelled]);
  const [, code] = /```js\n(.*?)```/s.exec(readFileSync(path.join(root, 'docs/build/listeners.md'), 'utf8'))!;
  const env = {
    KAFKA_BROKERS: kafka.mutualTlsAndPlain.join(),
    KAFKA_CA_FILE: path.join(folder, 'ca.crt'),
    KAFKA_MECHANISM: 'PLAIN',
    KAFKA_USERNAME: 'insights',
    KAFKA_PASSWORD: 'secret',
    KAFKA_GROUP: 'insights',
    KAFKA_TOPICS: TOPIC,
  };
  writeFileSync(env.KAFKA_CA_FILE, kafka.ca);
  const child = spawn(process.execPath, ['--input-type=module', '--eval', code!], {
    cwd: root,
    env,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const exited = once(child, 'exit');
  const printed: string[] = [];
  try {
    for await (const line of createInterface(child.stdout)) {
      if (printed.push(line) === 1) await log.publish(TOPIC, [{ ...confirmed('o-3'), key: 'o-1' }]);
      else child.kill('SIGTERM');
    }
  } finally {
    if (printed.length < 2) child.kill('SIGKILL');
  }
  expect(printed).toEqual(['o-1 2500 EUR', 'o-3 2500 EUR']);
  expect(await exited).toEqual([0, null]);
});

test('pages of the log have every record of a Kafka topic in the order of its key, also across large batches', async () => {
  const topic = 'tradewind.paged';
  await log.ensureTopics([{ name: topic, partitions: 4 }]);
  const messages = Array.from({ length: 3_000 }, (_, n) => ({ ...confirmed(`o-${n}`), key: `${n % 7}` }));
  const ids: string[] = [];
  let from: PageRequest['from'] = 'beginning';
  for (const first of [0, 1_000, 2_000]) {
    await log.publish(topic, messages.slice(first, first + 1_000));
    for (let more = true; more;) {
      const page = await readPage(log, { topic, from, select: (event) => event, limit: 90, scan: 90 });
      ids.push(...page.events.map((event) => (JSON.parse(event) as Envelope).correlationid));
      ({ next: from, more } = page);
    }
  }
  const byKey = (all: string[]) => Object.groupBy(all, (id) => Number(id.slice(2)) % 7);
  expect(byKey(ids)).toEqual(byKey(messages.map(({ envelope }) => envelope.correlationid)));
});
