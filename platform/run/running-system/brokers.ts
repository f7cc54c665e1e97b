import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { reloadingAuthority } from '@tradewind/host/certificate-authority.ts';
import { kafkaSecurityOf } from '@tradewind/host/kafka-security.ts';
import type { Log } from '@tradewind/log/port.ts';
import { openPostgresLog } from '@tradewind/log/postgres/log.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import { openPostgresTasks } from '@tradewind/tasks/postgres/tasks.ts';
import type { BrokerCredentials, ConnectionInfo } from './connection-info.ts';

/** Connections to the log and the work queue of a platform that runs in another process. */
export interface BrokerConnections {
  log: Log;
  tasks: Tasks;
  close(): Promise<void>;
}

/**
 * Connects to a platform's log and work queue, with the adapters that it uses.
 * @param as the user to connect as, if the servers have users.
 */
export function openBrokers(reach: ConnectionInfo, as: 'operator' | 'ledger' = 'operator'): Promise<BrokerConnections> {
  return reach.topology === 'embedded'
    ? openPostgresBrokers(requireDatabaseUrl(reach.databases, 'brokers'), reach.tasksUrl)
    : openServerBrokers(reach[as], reach[as].kafka.username ?? as);
}

async function openPostgresBrokers(url: string, tasksUrl = url): Promise<BrokerConnections> {
  const options = { url, clock, random, wakeup: localWakeup(), logger: systemLogger({ level: 'error' }) };
  const log = await openPostgresLog(options);
  const tasks = await openPostgresTasks({ ...options, url: tasksUrl });
  return combineBrokers(log, tasks);
}

/**
 * Connects to Kafka and RabbitMQ, loading their adapters only now.
 * @param name the connection name that the servers show.
 */
async function openServerBrokers({ kafka, rabbitmq }: BrokerCredentials, name: string): Promise<BrokerConnections> {
  const [{ openKafkaLog }, { openRabbitTasks }] = await Promise.all([
    import('@tradewind/log/kafka/log.ts'),
    import('@tradewind/tasks/rabbitmq/tasks.ts'),
  ]);
  const world = { clock, random, logger: systemLogger({ level: 'error' }) };
  const { url, management, caFile } = rabbitmq;
  const security = kafkaSecurityOf({
    KAFKA_TLS: 'true',
    KAFKA_CA_FILE: kafka.caFile,
    KAFKA_CERT_FILE: kafka.certFile,
    KAFKA_KEY_FILE: kafka.keyFile,
    KAFKA_MECHANISM: kafka.mechanism ?? 'plain',
    KAFKA_USERNAME: kafka.username,
    KAFKA_PASSWORD: kafka.password,
    ...kafka.oauth,
  });
  const { brokers, externalTopics } = kafka;
  const log = await openKafkaLog({ brokers, externalTopics, clientId: name, ...security, ...world });
  const tasks = await openRabbitTasks({
    url,
    ...(management !== '' && { management }),
    tls: caFile === undefined ? {} : reloadingAuthority('the authority of RabbitMQ', caFile),
    name,
    ...world,
  }).catch(async (error: unknown) => {
    await log.close();
    throw error;
  });
  return combineBrokers(log, tasks);
}

function combineBrokers(log: Log, tasks: Tasks): BrokerConnections {
  return {
    log,
    tasks,
    async close() {
      await Promise.all([log.close(), tasks.close()]);
    },
  };
}

/**
 * Returns a database's URL.
 * @throws Error with a one-line message if the platform has no such database.
 */
export function requireDatabaseUrl(databases: ConnectionInfo['databases'], name: string): string {
  const found = databases[name];
  if (found === undefined) throw new Error(`the platform announced no database ${name}`);
  return found;
}
