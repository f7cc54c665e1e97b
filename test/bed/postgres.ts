import path from 'node:path';
import { startPostgres, type PostgresServer } from '@tradewind/run/start/postgres/server.ts';
import { sql } from '../harness/database.ts';
import type { Bed } from './bed.ts';

export const OWNER = { username: 'owner', password: 'not-a-secret' };

/** Starts a PostgreSQL, which is stopped with the bed. Its default folder is the bed's `postgres`. */
export async function startDatabaseServer(bed: Bed, options: Partial<Parameters<typeof startPostgres>[0]> = {}) {
  const server = await startPostgres({ folder: path.join(bed.folder, 'postgres'), say: () => undefined, ...options });
  bed.defer(() => server.stop());
  return server;
}

/** Creates the database `app`, whose owner has no other rights, as on a managed server. @returns the owner's URL */
export async function createOwnedDatabase(server: PostgresServer): Promise<string> {
  await sql(server.url('postgres'), `create role ${OWNER.username} login password '${OWNER.password}'`);
  await sql(server.url('postgres'), `create database app owner ${OWNER.username}`);
  return Object.assign(new URL(server.url('app')), OWNER).href;
}
