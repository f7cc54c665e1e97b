import type { Share } from '@tradewind/chassis/share.ts';
import type { KeyStore } from '@tradewind/core/privacy/keys/port.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { Closures } from '@tradewind/core/tenants/closures.ts';
import { openClosures } from '@tradewind/host/tenants/closures.ts';
import type { ConnectionInfo } from '../connection-info.ts';
import type { OwnerAccess } from '../owner-ports.ts';
import { createToolResources, databaseUrlsOf } from '../stored-ports.ts';
import { findUndeclared, type Undeclared, type UndeclaredService } from '../undeclared/find.ts';
import { openUndeclared } from '../undeclared/open.ts';
import { listOutOfReach } from '../undeclared/out-of-reach.ts';
import { findOwnTables } from '../undeclared/own-tables.ts';

/** A service that has a database, with the owner's rights on it. */
export interface StoringService extends ServicePorts {
  declared: DeclaredService;
  url: string;
  closures: Closures;
  /** The service's own tables that keep tenants apart, by their names in SQL. */
  tables: string[];
  /** Why the system's declaration lacks this database. `declared` then has no parts and no messages. */
  undeclared?: UndeclaredService['reason'];
}

/** All that a system with tenants stores, whether it still declares that or not. */
export interface TenantSite extends Watching, Omit<Undeclared, 'services'> {
  system: System;
  services: StoringService[];
  keys: KeyStore | undefined;
  reach: ConnectionInfo;
}

interface Watching {
  /** Ends the work between two batches. */
  signal?: AbortSignal | undefined;
  /** Is called with what is being worked on, and the number of the tenant's rows that were found there so far. */
  onProgress?: ((doing: string, rows: number, share?: Share) => void) | undefined;
}

/** Adds what the servers have beyond the declaration to the ports of `withOwnerPorts`, for as long as `work` runs. */
export async function withTenantSite<Result>(
  { system, accessAs, ...watching }: Watching & { system: System; accessAs: OwnerAccess },
  ports: Map<DeclaredService, ServicePorts>,
  work: (site: TenantSite) => Promise<Result>,
): Promise<Result> {
  const all: Omit<StoringService, 'tables'>[] = [...ports].flatMap(([declared, { closures, ...own }]) =>
    closures
      ? { ...own, declared, closures, url: databaseUrlsOf(declared, accessAs(declared.name))('DATABASE_URL') }
      : [],
  );
  const keys = [...ports.values()].find((each) => each.keys)?.keys;
  const reach = accessAs(all[0]?.declared.name ?? '');
  const log = reach.topology === 'embedded' ? all.find((each) => each.log)?.log : undefined;
  const found = await findUndeclared(system, accessAs);
  const resources = createToolResources('tenants');
  try {
    for (const each of found.services) {
      const { name, url, reason: undeclared } = each;
      const opened = await openUndeclared(each, system, resources);
      const known = all.find(({ declared }) => declared.name === name);
      if (known) known.store = opened.store;
      else {
        const closures = await resources.openDatabase(url, openClosures);
        all.push({ ...opened, url, undeclared, closures, keys, log, wakeup: resources.wakeup });
      }
    }
    const { services, doubtful } = await findOwnTables(all);
    return await work({
      ...watching,
      ...found,
      doubtful: [...found.doubtful, ...doubtful],
      system,
      services,
      keys,
      reach,
    });
  } finally {
    await resources.close();
  }
}

/** Whether some process may serve from this database. */
export function mayRun({ undeclared }: StoringService): boolean {
  return undeclared === undefined || undeclared === 'not-loaded';
}

/** Whether some process may run the sagas of this database, and publish its events. */
export function hasLiveStore(service: StoringService): boolean {
  return mayRun(service) && service.declared.needs.store;
}

/** Names the places that may have data of a tenant, and that neither an export nor a deletion reaches. */
export function outOfReachOf({ system, services, doubtful, reach }: TenantSite): string[] {
  const hasRemoved =
    [system, ...system.services].some(({ abandoned }) => abandoned?.length) ||
    services.some(({ undeclared }) => undeclared);
  return [
    ...listOutOfReach(system, { services: services.map(({ declared }) => declared.name), doubtful }),
    ...(reach.topology !== 'embedded' && hasRemoved
      ? ["RabbitMQ's queues of removed commands and services, with their dead letters"]
      : []),
  ];
}
