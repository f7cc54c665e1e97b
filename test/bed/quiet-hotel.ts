import { setTimeout as sleep } from 'node:timers/promises';
import { sql } from '../harness/database.ts';
import { addBystanders } from './bystanders.ts';
import { launch } from './launch.ts';
import { startDatabaseServer } from './postgres.ts';
import type { Project } from './project.ts';

/** `begin`, `commit` and the preface of a transaction go with another statement's round trip. */
const STATEMENTS = `
  select regexp_replace(query, '\\s+', ' ', 'g') as query, calls::float8 from pg_stat_statements
  where query !~* '^(select where concat|set transaction_isolation|begin|commit)|pg_stat_statements' order by calls desc`;

/** Serves a project's hotel as two processes on a PostgreSQL of its own, among bystanders that make up the number of services. */
export async function openQuietHotel(project: Project, services: number) {
  addBystanders(project, services - 2);
  const settings = { shared_preload_libraries: 'pg_stat_statements' };
  const postgres = await startDatabaseServer(project.bed, { settings, folder: `${project.folder}-postgres` });
  await postgres.createDatabases(['hotel']);
  const databaseUrl = postgres.url('hotel');
  await sql(databaseUrl, 'create extension pg_stat_statements');
  const system = await launch(project, 'serve', { databaseUrl });
  await system.add();
  const client = await system.connect();
  let rooms = 0;
  const addRooms = async (count: number) => {
    const ids = Array.from({ length: count }, () => `r${(rooms += 1)}`);
    for (const roomId of ids) await client.send('/rooms', { roomId });
    return ids;
  };
  const book = async (id: string) => {
    const stay = { bookingId: id, roomId: id, card: 'visa' };
    const { body } = await client.send<{ outcome?: string }>('/bookings', stay, { headers: { prefer: 'wait=30' } });
    if (body.outcome !== 'confirmed') throw new Error(`the booking ${id} is not confirmed: ${JSON.stringify(body)}`);
  };
  /** Books one of these rooms each second. @returns the statements of that time, the most frequent first */
  const bookSlowly = async (ids: string[]) => {
    await sql(databaseUrl, 'select pg_stat_statements_reset()');
    await Promise.all([sleep(1_000 * ids.length), ...ids.map((id, at) => sleep(1_000 * at).then(() => book(id)))]);
    return sql<{ query: string; calls: number }>(databaseUrl, STATEMENTS);
  };
  return { system, postgres, client, addRooms, book, bookSlowly };
}
