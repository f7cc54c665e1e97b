import type { System } from '@tradewind/core/systems/system.ts';
import type { PasswordCredentials, ConnectionInfo } from '../../running-system/connection-info.ts';
import { databasesOf } from '../../running-system/databases.ts';
import type { ServerConnections } from '../fleet/environment.ts';
import { postgresRole } from './accounts.ts';
import type { ServerPorts } from './docker.ts';
import type { GeneratedFiles } from './generate.ts';
import { VHOST } from './rabbitmq.ts';

const HOST = '127.0.0.1';

/** The addresses and credentials for connecting to the servers. */
export interface ServerAccess {
  /** Certificate of the authority that signed the servers' (PEM). */
  caFile: string;
  database(name: string, user: string): string;
  /** The connection URL of PostgreSQL's superuser. */
  administration: string;
  brokers(user: string): PasswordCredentials;
}

export function createServerAccess(
  { passwords, caFile }: Pick<GeneratedFiles, 'passwords' | 'caFile'>,
  ports: ServerPorts,
): ServerAccess {
  const tls = `sslmode=verify-full&sslrootcert=${encodeURIComponent(caFile)}`;
  return {
    caFile,
    database: (name, user) =>
      `postgres://${postgresRole(user)}:${passwords('postgres', user)}@${HOST}:${ports.postgres}/${name}?${tls}`,
    administration: `postgres://postgres:${passwords('postgres', 'admin')}@${HOST}:${ports.postgres}/postgres?${tls}`,
    brokers: (user) => ({
      kafka: { caFile, brokers: [`${HOST}:${ports.kafka}`], username: user, password: passwords('kafka', user) },
      rabbitmq: {
        caFile,
        url: `amqps://${user}:${passwords('rabbitmq', user)}@${HOST}:${ports.rabbitmq}/${VHOST}`,
        management: `https://${HOST}:${ports.management}`,
      },
    }),
  };
}

/** Builds the connection details for the console, the ledger and the command line, with read-only database access. */
export function toConnectionInfo(system: System, { database, brokers }: ServerAccess): ConnectionInfo {
  return {
    topology: 'compose',
    databases: Object.fromEntries(databasesOf(system).map(({ name }) => [name, database(name, 'ledger')])),
    operator: brokers('operator'),
    ledger: brokers('ledger'),
  };
}

/** Builds the connection details for the services, each with its own credentials. */
export function toServerConnections(
  { database, brokers }: ServerAccess,
  { caFile }: Pick<GeneratedFiles, 'caFile'>,
  kafkaClient: string,
): ServerConnections {
  return {
    type: 'servers',
    caFile,
    database,
    kafka: {
      brokers: brokers('admin').kafka.brokers,
      client: kafkaClient,
      password: (service) => brokers(service).kafka.password,
    },
    rabbitmq: (service) => brokers(service).rabbitmq.url,
  };
}
