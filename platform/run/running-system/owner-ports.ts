import { StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import { accessOf } from '@tradewind/core/services/access.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { ServiceResources } from '@tradewind/host/resources.ts';
import { openBrokers, requireDatabaseUrl, type BrokerConnections } from './brokers.ts';
import type { ConnectionInfo } from './connection-info.ts';
import { databasesOf } from './databases.ts';
import type { Environment } from './local-config.ts';
import { createToolResources, openStoredPorts } from './stored-ports.ts';

/** The key of the advisory lock that a recovery holds in a system's first database. The number is arbitrary. */
export const RECOVERY_LOCK = 1_702_260_401;

/**
 * Returns connection details with a service's rights. The broker user `operator` in them may also write and truncate
 * every topic.
 * @param undeclared asks for one more database, which is included if there are credentials for it. `owner` is the role
 *   that owns it, if it is on the server of a declared one.
 */
export type OwnerAccess = (
  service: string,
  undeclared?: { database: string; owner: string | undefined },
) => ConnectionInfo;

/**
 * Opens what each service stores, with that service's rights, for as long as `work` runs.
 * @param options `env` has the settings of the services. With `isExclusive`, the work holds the lock of a recovery.
 *   With `skipsOwnPorts`, views, tables and other ports get no adapters, so none of the user's migrations runs.
 * @throws Error in one line if another command has that lock
 */
export async function withOwnerPorts<Result>(
  system: System,
  accessAs: OwnerAccess,
  { env, isExclusive, skipsOwnPorts }: { env: Environment; isExclusive: boolean; skipsOwnPorts?: boolean },
  work: (ports: Map<DeclaredService, ServicePorts>) => Promise<Result>,
): Promise<Result> {
  const resources = createToolResources('recover');
  try {
    const [first] = databasesOf(system);
    if (first && isExclusive) {
      const url = requireDatabaseUrl(accessAs(first.owner).databases, first.name);
      if (!(await resources.openDatabase(url, tryLock)).isLocked)
        throw new Error(
          'another `tradewind recover` is running on this platform, or a tenant is being deleted; wait until it has ended',
        );
    }
    const brokersOf = shareBrokers(system, accessAs, resources);
    const ports = new Map<DeclaredService, ServicePorts>();
    for (const declared of system.services) {
      const access = accessOf(declared);
      const own = createToolResources(declared.name);
      await resources.open(declared.name, () => Promise.resolve(own));
      const opened = skipsOwnPorts ? withClosedPorts(declared) : declared;
      const storage = await openStoredPorts(opened, accessAs(declared.name), env, own);
      const { log, tasks } = await brokersOf(declared);
      ports.set(declared, { ...storage, wakeup: own.wakeup, log: access.log && log, tasks: access.tasks && tasks });
    }
    return await work(ports);
  } finally {
    await resources.close();
  }
}

/** The ports stay declared, since a service may have its database only for them. */
function withClosedPorts(declared: DeclaredService): DeclaredService {
  return { ...declared, ports: declared.ports.map((port) => ({ ...port, open: () => undefined })) };
}

/**
 * Opens the brokers once for each user. A service that has no work queue user borrows another service's connections.
 */
function shareBrokers({ services }: System, accessAs: OwnerAccess, resources: ServiceResources) {
  const opened = new Map<string, BrokerConnections>();
  return async (declared: DeclaredService): Promise<BrokerConnections> => {
    const { name } = [declared, ...services].find((each) => accessOf(each).tasks) ?? declared;
    const reach = accessAs(name);
    const user = reach.topology === 'embedded' ? '' : name;
    const brokers = opened.get(user) ?? (await resources.open('the log or the work queue', () => openBrokers(reach)));
    opened.set(user, brokers);
    return brokers;
  };
}

/** Tries to take the recovery lock on a dedicated connection, so that the lock is released when this process ends. */
async function tryLock(url: string): Promise<{ isLocked: boolean; close(): Promise<void> }> {
  const client = new StandardClient({ url, queryTimeoutMs: 10_000 });
  await client.openSession();
  const { rows } = await client.query<{ locked: boolean }>(`select pg_try_advisory_lock(${RECOVERY_LOCK}) as locked`);
  return { isLocked: rows[0]?.locked === true, close: () => client.end() };
}
