import path from 'node:path';
import type { System } from '@tradewind/core/systems/system.ts';
import type { ConnectionInfo } from '../../running-system/connection-info.ts';
import { databasesOf } from '../../running-system/databases.ts';
import type { OwnerAccess } from '../../running-system/recovery.ts';
import { createServerAccess } from './access.ts';
import { openPasswords } from './accounts.ts';
import type { ServerPorts } from './docker.ts';

/**
 * Builds the connection details for a recovery: each service's own users, and Kafka's administrator. The passwords are
 * in a folder that only the owner of the data folder can read; the console and the other commands never get them.
 */
export function composeOwnerAccess(system: System, dataFolder: string, ports: ServerPorts): OwnerAccess {
  const folder = path.join(dataFolder, 'compose');
  const generated = { passwords: openPasswords(folder, []), caFile: path.join(folder, 'ca.pem') };
  const { database, brokers } = createServerAccess(generated, ports);
  return (service, undeclared) => {
    const databases = Object.fromEntries(databasesOf(system).map(({ name, owner }) => [name, database(name, owner)]));
    const user = undeclared?.owner?.replaceAll('_', '-') ?? '';
    if (undeclared && generated.passwords('postgres', user))
      databases[undeclared.database] = database(undeclared.database, user);
    const operator = { kafka: brokers('admin').kafka, rabbitmq: { ...brokers(service).rabbitmq, management: '' } };
    return { topology: 'compose', databases, operator, ledger: operator };
  };
}

/** Reads the ports of the servers from what a running platform has announced. */
export function announcedPorts({
  databases,
  operator,
}: Exclude<ConnectionInfo, { topology: 'embedded' }>): ServerPorts {
  const portOf = (url = '') => Number(URL.parse(url)?.port);
  return {
    postgres: portOf(Object.values(databases)[0]),
    kafka: portOf(`kafka://${operator.kafka.brokers[0]}`),
    rabbitmq: portOf(operator.rabbitmq.url),
    management: portOf(operator.rabbitmq.management),
  };
}
