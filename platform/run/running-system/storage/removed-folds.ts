import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { progressSchemaOf } from '@tradewind/core/tables/postgres/progress.ts';
import { Catalogues } from '@tradewind/core/views/rebuild/catalogues.ts';
import {
  dropIfUnusedSince,
  isEmpty,
  UNUSED_AFTER_MS,
  type Generations,
} from '@tradewind/core/views/rebuild/generations.ts';
import { hasViews, listViewOwners } from '@tradewind/core/views/store/postgres/owners.ts';
import { openPostgresViewStore } from '@tradewind/core/views/store/postgres/store.ts';
import { withConnection } from '@tradewind/host/postgres/with-connection.ts';
import type { Removed } from '@tradewind/upkeep/retention/job.ts';

/** The database of a service that has, or once had, views or projections. */
export interface FoldingDatabase {
  declared: DeclaredService;
  url: string;
  /** Whether the whole service is given up. */
  isAbandoned: boolean;
}

/**
 * Drops each abandoned view that has not run since the horizon, so that all its rows are older than the retention.
 * @returns a sentence for each other view or projection that is stored and not declared, and whose rows no notice reaches
 */
export async function expireRemovedFolds(
  database: FoldingDatabase,
  { horizon, dryRun, signal }: Parameters<Removed['expire']>[0],
): Promise<string[]> {
  const {
    declared: { name: service, abandoned = [] },
    url,
    isAbandoned,
  } = database;
  const unusedSince = Math.min(horizon, Date.now() - UNUSED_AFTER_MS);
  const { views, tables } = await withConnection(url, async (connection) => ({
    views: await listUnusedViews(connection, database, unusedSince),
    tables: await listUnfilledTables(connection, database),
  }));
  const givenUp = views.filter((view) => isAbandoned || abandoned.includes(view));
  for (const view of dryRun ? [] : givenUp) await dropView(url, view, unusedSince, signal);
  return [
    ...views
      .filter((view) => !givenUp.includes(view))
      .map(
        (view) => `The rows of the view ${service}.${view} stay, since it is neither declared nor listed as abandoned.`,
      ),
    ...tables.map(
      ({ name, projection }) =>
        `The rows of the table ${name} stay, since the projection ${service}.${projection} is gone: truncate or drop the table.`,
    ),
  ];
}

async function listUnusedViews(
  connection: Connection,
  { declared }: FoldingDatabase,
  since: number,
): Promise<string[]> {
  if (!(await hasViews(connection))) return [];
  const { rows } = await connection.query<{ view: string; notes: Generations }>(
    'select view, notes from views.catalogues order by view',
  );
  const inUse = [
    ...declared.parts.flatMap(({ kind, storedAs }) => (kind === 'view' ? storedAs : [])),
    ...(await listViewOwners(connection)).flatMap(({ view, service }) => (service === declared.name ? [] : view)),
    ...rows.flatMap(({ view, notes }) => (notes.usedAt >= since ? view : [])),
  ];
  const stored = rows.flatMap(({ view, notes }) => (isEmpty(notes) && notes.garbage.length === 0 ? [] : view));
  return [...new Set(stored)].filter((view) => !inUse.includes(view));
}

async function dropView(url: string, storedAs: string, unusedSince: number, signal?: AbortSignal): Promise<void> {
  const store = await openPostgresViewStore({ url });
  try {
    const catalogues = new Catalogues(store, { storedAs, version: 0 });
    for (const version of (await catalogues.all()).keys())
      await catalogues.change((is) => dropIfUnusedSince(is, unusedSince), version);
    await catalogues.purge(await catalogues.all(), signal);
  } finally {
    await store.close();
  }
}

/** A table counts by its size, since row-level security may hide its rows. It may be in a schema that the user has named. */
async function listUnfilledTables(connection: Connection, { declared, url }: FoldingDatabase) {
  const states = `${progressSchemaOf(url)}.states`;
  if (!(await connection.query({ text: 'select where to_regclass($1) is not null', values: [states] })).rowCount)
    return [];
  const { rows } = await connection.query<{ projection: string; name: string }>({
    text: `
      select projection, c.oid::regclass::text as name
      from ${states}, json_array_elements_text(state -> 'tables') as filled, pg_class c join pg_namespace n on n.oid = relnamespace
      where projection <> all ($1) and relname = filled and (nspname = $2 or to_regnamespace($2) is null)
        and (relkind = 'p' or relkind = 'r' and pg_relation_size(c.oid) > 0)
      order by 1, 2`,
    values: [
      declared.parts.flatMap(({ kind, name }) => (kind === 'projection' ? name : [])),
      schemaNamed(url, 'tables'),
    ],
  });
  return rows;
}
