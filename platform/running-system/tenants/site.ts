import type { ServicePorts } from '@tradewind/declaration/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/declaration/service.ts';
import type { System } from '@tradewind/declaration/system.ts';
import type { Closures } from '@tradewind/declaration/tenants/closures.ts';
import type { KeyStore } from '@tradewind/privacy/keys/port.ts';
import type { ConnectionInfo } from '../connection-info.ts';
import type { OwnerAccess } from '../owner-ports.ts';
import { databaseUrlsOf } from '../stored-ports.ts';

/** A service that has a database, with the owner's rights on it. */
export interface StoringService extends ServicePorts {
  declared: DeclaredService;
  url: string;
  closures: Closures;
}

/** All that a system with tenants stores. */
export interface TenantSite extends Watching {
  system: System;
  services: StoringService[];
  keys: KeyStore | undefined;
  reach: ConnectionInfo;
}

interface Watching {
  /** Ends the work between two batches. */
  signal?: AbortSignal | undefined;
  /** Is called with what is being worked on, and the number of the tenant's rows that were found there so far. */
  onProgress?: ((doing: string, rows: number) => void) | undefined;
}

export function toTenantSite(
  system: System,
  accessAs: OwnerAccess,
  ports: Map<DeclaredService, ServicePorts>,
  watching: Watching,
): TenantSite {
  const services = [...ports].flatMap(([declared, { closures, ...own }]) =>
    closures
      ? { ...own, declared, closures, url: databaseUrlsOf(declared, accessAs(declared.name))('DATABASE_URL') }
      : [],
  );
  const keys = [...ports.values()].find((each) => each.keys)?.keys;
  return { ...watching, system, services, keys, reach: accessAs(services[0]?.declared.name ?? '') };
}
