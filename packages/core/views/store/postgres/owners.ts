import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { noGenerations } from '../../rebuild/generations.ts';

/**
 * A view's owner is noted in the catalogue of version 0, which no declaration can have. That catalogue never has a
 * generation, so processes of every release pass over it.
 */
const OWNERS = `select view, notes ->> 'service' as service from views.catalogues where version = 0 order by view`;
const SET_MARKS = `
  insert into views.catalogues (view, version, revision, writable, notes)
  select view, 0, 1, '{}', $2 from unnest($1::text[]) as view order by view on conflict do nothing`;

/** Whether the database has the tables of views. */
export async function hasViews(connection: Connection): Promise<boolean> {
  return (await connection.query(`select where to_regclass('views.catalogues') is not null`)).rowCount === 1;
}

/** Lists the views of a database that have a mark, each with its service. The tables may be missing. */
export async function listViewOwners(connection: Connection): Promise<{ view: string; service: string }[]> {
  return (await hasViews(connection)) ? (await connection.query<{ view: string; service: string }>(OWNERS)).rows : [];
}

/** Marks those of these views that have no mark as this service's. Of two services at once, one wins. */
export async function markViews(connection: Connection, service: string, views: string[]): Promise<void> {
  await connection.query({ text: SET_MARKS, values: [views, JSON.stringify({ ...noGenerations, service })] });
}
