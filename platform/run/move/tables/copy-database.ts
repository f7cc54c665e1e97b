import { identify } from '@tradewind/event-store/postgres/identify.ts';
import type { Session } from '../session.ts';
import { isUsable, readBookmarks, writeBookmark, writtenSince, type Bookmark } from './bookmarks.ts';
import { furtherSchemasOf, OWN_DATABASE, readCatalog, type Catalog, type SchemaLayout, type Table } from './catalog.ts';
import { copyEvents } from './copy-events.ts';
import { copyTable, hasChanged, type TableWork } from './copy-table.ts';
import { countChanges } from './count-changes.ts';
import { findMisfit, pairTables, type TablePair } from './pair.ts';
import type { Route } from './transfer.ts';
import { withoutRules } from './without-rules.ts';

const ROWS_IN_ONE_COMMIT = 50_000;

interface Copy {
  route: Route;
  bookmarks: Map<string, Bookmark>;
  originOf(table: Table): string;
}

/**
 * Brings a service's new database up to date with its schemas in the old one. The two are equal afterwards if nothing
 * wrote to the old one meanwhile.
 * @throws Error in one line if their tables differ
 */
export async function copyDatabase(route: Route, name: string, place: SchemaLayout): Promise<void> {
  const { source, target } = route;
  const to = await readCatalog(target, OWN_DATABASE);
  const from = await readCatalog(source, { ...place, unprefixed: furtherSchemasOf(to) });
  const misfit = findMisfit(from, to);
  if (misfit)
    throw new Error(`${name}: ${misfit}; move with the code that \`serve\` runs, and make each table by a migration`);
  const server = await identifyServer(source);
  const copy: Copy = { route, bookmarks: await readBookmarks(target), originOf: ({ oid }) => `${server}/${oid}` };
  const { events, groups } = pairTables(from, to);
  if (events)
    await copyEvents(route, events, {
      origin: copy.originOf(events.from),
      bookmark: copy.bookmarks.get(events.to.name),
    });
  await source.transaction(() => copyGroups(copy, groups));
  await copySequences(target, from, to);
}

/** Names the history of a server. After a failover or a restore, rows may be gone and transaction ids are used again. */
async function identifyServer(source: Session): Promise<string> {
  const found = await identify(source.client);
  if (!found) throw new Error('the old database is a standby: let DATABASE_URL name the primary');
  return found.identity ?? found.run;
}

async function copyGroups({ route, bookmarks, originOf }: Copy, groups: TablePair[][]): Promise<void> {
  const { source, target } = route;
  const { since } = await source.row<{ since: string }>(
    'select pg_snapshot_xmin(pg_current_snapshot())::text as since',
  );
  const marked = groups.flat().map((pair) => {
    const bookmark = bookmarks.get(pair.to.name);
    return { ...pair, bookmark: bookmark && isUsable(bookmark, originOf(pair.from), since) ? bookmark : undefined };
  });
  const counts = await countChanges(
    source,
    marked.map(({ from, bookmark }) => ({ table: from, condition: bookmark ? writtenSince(bookmark.since) : 'true' })),
  );
  const due = marked
    .map((each, at): TableWork => ({ total: 0, changed: 0, ...each, ...counts[at] }))
    .filter(hasChanged);
  for (const group of joinSmallGroups(groups, due)) {
    const tables = group.map(({ to }) => to);
    const own = due.filter(({ to }) => tables.includes(to));
    if (own.length === 0) continue;
    await withoutRules(target, tables, async () => {
      for (const work of own) {
        await copyTable(route, work);
        await writeBookmark(target, { name: work.to.name, origin: originOf(work.from), since, rows: work.total });
      }
    });
  }
}

/** Joins all groups if little has changed, since each commit costs round trips and a wait for the disk. */
function joinSmallGroups(groups: TablePair[][], due: TableWork[]): TablePair[][] {
  if (due.reduce((sum, { changed }) => sum + changed, 0) > ROWS_IN_ONE_COMMIT) return groups;
  return [groups.filter((group) => group.some((pair) => due.some(({ to }) => to === pair.to))).flat()];
}

async function copySequences(target: Session, from: Catalog, to: Catalog): Promise<void> {
  const values = to.sequences.map(({ name }) => from.sequences.find((each) => each.name === name)?.value ?? null);
  const text = 'select setval(name::regclass, value) from unnest($1::text[], $2::bigint[]) as sequence (name, value)';
  const names = to.sequences.map(({ sql }) => sql);
  await target.transaction(() => target.run(text, names, values));
}
