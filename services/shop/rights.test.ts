import { expect, test } from '@jest/globals';
import { exchanges, commandQueues, topics } from '@tradewind/contracts/topology.ts';
import { kafkaAclsOf, kafkaEnvironment } from '@tradewind/run/compose/servers/kafka.ts';
import { postgresStatements } from '@tradewind/run/compose/servers/postgres.ts';
import { rabbitPermissions } from '@tradewind/run/compose/servers/rabbitmq.ts';
import { shop } from './loaded.ts';

const kafkaAcls = kafkaAclsOf(shop);
const passwords = (server: string, user: string) => `${server}-${user}-secret`;

test('each topic is written by its owner only', () => {
  const writers = Object.values(topics).map((topic) =>
    kafkaAcls.filter((each) => each.name === topic && each.operations.includes('write')).map(({ user }) => user),
  );
  expect(writers).toEqual(Object.keys(topics).map((name) => [name]));
  expect(
    kafkaAcls.filter(({ operations }) => operations.includes('write')).every(({ prefix }) => prefix === undefined),
  ).toBe(true);
  expect(kafkaEnvironment(shop, passwords)).toMatch(
    /^KAFKA_LISTENER_NAME_CLIENTS_PLAIN_SASL_JAAS_CONFIG=\S+ required .*user_order-history="kafka-order-history-secret".*;$/m,
  );
});

test('a service may read with its own groups, and not with those of a service whose name begins alike', () => {
  const readersOf = (group: string) =>
    kafkaAcls
      .filter(
        ({ resource, name, prefix }) => resource === 'group' && (prefix ? group.startsWith(name) : group === name),
      )
      .map(({ user }) => user);
  expect(readersOf('order-history')).toEqual(['order-history']);
  expect(readersOf('order-history.view')).toEqual(['order-history']);
  expect(readersOf('order-history-archive')).toEqual([]);
  expect(readersOf('order-history-archive.view')).toEqual([]);
});

test('commands are sent by orders only, and each queue is read and filled by its own service only', () => {
  const may = (kind: 'configure' | 'write' | 'read', name: string) =>
    shop.services.filter((each) => new RegExp(rabbitPermissions(each)[kind]).test(name)).map((each) => each.name);
  expect(may('write', exchanges.commands)).toEqual(['orders']);
  expect(may('write', exchanges.broadcast)).toEqual(['inventory']);
  expect(may('write', exchanges.notifications)).toEqual(['orders']);
  for (const queue of Object.values(commandQueues)) {
    const [owner] = queue.split('.');
    for (const name of [queue, `${queue}.dead`, `${queue}.retry.256`])
      expect([may('read', name), may('configure', name)]).toEqual([[owner], [owner]]);
    expect(may('write', `${queue}.moves`)).toEqual([owner]);
  }
  expect(may('read', 'customersx.reserve')).toEqual([]);
});

test('each database is entered by its owner and the ledger, who only reads', () => {
  const script = postgresStatements(shop, passwords).join('\n');
  expect(script).toContain(
    'create database "provider" owner "payments";\nrevoke connect, temporary on database "provider" from public;\ngrant connect on database "provider" to ledger;',
  );
  expect(script).toContain('create database "order_history" owner "order_history";');
  expect(script).toContain('alter role ledger set default_transaction_read_only = on;');
});
