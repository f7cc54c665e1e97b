import { createSchema } from '@tradewind/chassis/postgres/create-schema.ts';
import { schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import type { Port } from '@tradewind/core/parts/part.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { withConnection } from './with-connection.ts';

/**
 * Creates the schema that stands for a port's database, where all services are on one. A port's own driver expects it, as it
 * finds `public` in a database of its own. The schema of a service with events comes with its store.
 * @throws as `withConnection`
 */
export async function createPortSchema({ needs }: DeclaredService, { database }: Port, url: string): Promise<void> {
  const schema = schemaOf(url);
  if (schema === undefined || (database === 'service' && needs.store)) return;
  await withConnection(url, (connection) => createSchema(connection, schema));
}
