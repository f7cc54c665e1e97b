import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import { accessOf } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { progressSchemaOf } from '@tradewind/core/tables/postgres/progress.ts';
import { listViewOwners } from '@tradewind/core/views/store/postgres/owners.ts';
import { findOtherOwner } from '@tradewind/event-store/postgres/owner.ts';
import { withConnection } from '@tradewind/host/postgres/with-connection.ts';
import { requireDatabaseUrl } from '../brokers.ts';
import type { OwnerAccess } from '../owner-ports.ts';
import { locateUndeclared, type Locations } from './locate.ts';

const CONTENTS = `
  select to_regclass('relay_leases') is not null as "hasStore",
         exists (select from unnest($1::text[]) name where to_regclass(name) is not null) as "hasConsumers"`;

/** A service that has stored something which the declaration does not open. */
export interface UndeclaredService {
  name: string;
  url: string;
  /**
   * `abandoned`: the system lists the service as gone. `not-loaded`: it does not, so processes of another file or
   * release may still run the service. `store-removed`: the service is declared, but without its event store.
   */
  reason: 'abandoned' | 'not-loaded' | 'store-removed';
  /** Whether the database has an event store, and not only views or tables. */
  hasStore: boolean;
}

export interface Undeclared extends Omit<Locations, 'reached'> {
  services: UndeclaredService[];
  /** The databases without Tradewind's tables, such as that of a removed port. */
  others: Locations['reached'];
}

/**
 * Lists what a system has stored beyond its declaration. It writes nothing.
 * @throws CodedError `server-refused` · `server-unreachable`
 */
export async function findUndeclared(system: System, accessAs: OwnerAccess): Promise<Undeclared> {
  const { reached, ...rest } = await locateUndeclared(system, accessAs);
  const found: Undeclared = { ...rest, services: await findRemovedStores(system, accessAs), others: [] };
  for (const { database, url } of reached) {
    const name = database.replaceAll('_', '-');
    const { hasStore, hasConsumers, isForeign } = await inspect(name, url);
    if (isForeign) found.doubtful.push(database);
    else if (hasStore || hasConsumers) found.services.push({ name, url, reason: reasonOf(name, system), hasStore });
    else found.others.push({ database, url });
  }
  return found;
}

function reasonOf(name: string, { services, abandoned }: System): UndeclaredService['reason'] {
  if (services.some((each) => each.name === name)) return 'store-removed';
  return abandoned?.includes(name) ? 'abandoned' : 'not-loaded';
}

async function findRemovedStores({ services }: System, accessAs: OwnerAccess): Promise<UndeclaredService[]> {
  const found: UndeclaredService[] = [];
  for (const declared of services) {
    const [{ name, needs }, database] = [declared, accessOf(declared).databases['DATABASE_URL']];
    if (needs.store || !database) continue;
    const url = requireDatabaseUrl(accessAs(name).databases, database);
    const { hasStore, isForeign } = await inspect(name, url);
    if (hasStore && !isForeign) found.push({ name, url, reason: 'store-removed', hasStore });
  }
  return found;
}

/** A database is foreign if another service has marked it: it is a copy, or of a system whose name begins alike. */
function inspect(service: string, url: string) {
  const ofConsumers = [
    `${schemaNamed(url, 'views')}.catalogues`,
    `${schemaNamed(url, 'parking')}.records`,
    `${progressSchemaOf(url)}.states`,
  ];
  return withConnection(url, async (connection) => {
    const { rows } = await connection.query<Record<string, boolean>>({ text: CONTENTS, values: [ofConsumers] });
    const { hasStore = false, hasConsumers = false } = rows[0] ?? {};
    const isForeign = hasStore
      ? (await findOtherOwner(connection, service)) !== undefined
      : (await listViewOwners(connection)).some((owner) => owner.service !== service);
    return { hasStore, hasConsumers, isForeign };
  });
}
