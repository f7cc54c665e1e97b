import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { databaseOf } from '@tradewind/chassis/postgres/hosts.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { isView } from '@tradewind/core/views/declared-view.ts';
import { listViewOwners, markViews } from '@tradewind/core/views/store/postgres/owners.ts';
import { findOtherOwner, markOwner } from '@tradewind/event-store/postgres/owner.ts';
import { startupErrors } from '../errors.ts';

/** A service, and an open connection to the database that its `DATABASE_URL` names. */
export interface ServiceDatabase {
  declared: DeclaredService;
  url: string;
  connection: Connection;
}

/**
 * Refuses a database in which this service would use the event store of another, or a view of the same name. Nothing is
 * written, so this can precede the migrations.
 * @returns the other services that have data there which this one does not touch. Parked records never collide, since
 *   the name of a consumer group begins with that of its service.
 * @throws CodedError `database-taken`
 */
export async function checkOwnership({ declared, url, connection }: ServiceDatabase): Promise<string[]> {
  const { name, needs } = declared;
  const refuse = (what: string, owner: string): never => {
    throw startupErrors.error(
      'database-taken',
      `${what} in the database ${databaseOf(url)} belongs to the service ${owner}, not to ${name}: set DATABASE_URL of ${name} to a database of its own, or, if ${name} is a new name for ${owner}, keep contract('${owner}', …)`,
    );
  };
  const ofStore = await findOtherOwner(connection, name);
  if (ofStore !== undefined && needs.store) refuse('the event store', ofStore);
  const foreign = (await listViewOwners(connection)).filter(({ service }) => service !== name);
  const taken = foreign.find(({ view }) => viewsOf(declared).includes(view));
  if (taken) refuse(`the view ${taken.view}`, taken.service);
  return [...new Set([ofStore ?? [], foreign.map(({ service }) => service)].flat())];
}

/**
 * Marks the migrated event store and views as this service's.
 * @throws CodedError `database-taken` if another service has been faster
 */
export async function claimOwnership(database: ServiceDatabase): Promise<void> {
  const { declared, connection } = database;
  const views = viewsOf(declared);
  if (declared.needs.store) await markOwner(connection, declared.name);
  if (views.length > 0) await markViews(connection, declared.name, views);
  await checkOwnership(database);
}

function viewsOf({ parts }: DeclaredService): string[] {
  return parts.filter(isView).map(({ storedAs }) => storedAs);
}
