import { expect, test } from '@jest/globals';
import { openBrokers } from '@tradewind/run/running-system/brokers.ts';
import { readConnectionInfo } from './connection-info.ts';

const servers = {
  ROOMS_DATABASE_URL: 'postgres://127.0.0.1/any',
  KAFKA_BROKERS: '127.0.0.1:9',
  RABBITMQ_URL: 'amqps://127.0.0.1:9',
  RABBITMQ_MANAGEMENT_URL: 'https://127.0.0.1:9',
};

test('a pod needs a user and password for Kafka, or else a client certificate', async () => {
  expect(() => readConnectionInfo([{ name: 'rooms' }], servers)).toThrow('KAFKA_USERNAME: is missing');
  expect(() => readConnectionInfo([{ name: 'rooms' }], { ...servers, KAFKA_USERNAME: 'ledger' })).toThrow(
    'KAFKA_PASSWORD: is missing',
  );
  const reach = readConnectionInfo([{ name: 'rooms' }], {
    ...servers,
    KAFKA_CERT_FILE: '/nowhere/tls.crt',
    KAFKA_KEY_FILE: '/nowhere/tls.key',
  });
  await expect(openBrokers(reach, 'ledger')).rejects.toThrow('KAFKA_CERT_FILE: /nowhere/tls.crt cannot be read');
});

test('services with their log and their work queue in PostgreSQL are reached without a broker', () => {
  const [log, tasks] = ['postgres://127.0.0.1/log', 'postgres://127.0.0.1/tasks'];
  const env = { LOG: 'postgres', LOG_DATABASE_URL: log, TASKS: 'postgres', TASKS_DATABASE_URL: tasks };
  expect(readConnectionInfo([], env)).toMatchObject({ databases: { brokers: log }, tasksUrl: tasks });
});
