import { sqlOfKinds } from '@tradewind/event-store/levels/kinds.ts';
import type { Session } from '../session.ts';
import { readBookmarks, writtenSince } from './bookmarks.ts';
import { hasEventStore, OWN_DATABASE, readCatalog, type Catalog, type Table } from './catalog.ts';
import { countChanges } from './count-changes.ts';
import { EVENTS } from './pair.ts';

/** The tables that a service changes merely by running, or whose rows it can derive again. */
const OF_STORE = /^public\.(relay_\w+|outbox_(log|tasks)|published_ahead|pinned_partitions|snapshots)$/;
const OF_CONSUMERS = /^(views\.|projections\.(states|streams|kept)$|parking\.groups$)/;
/** The tables of a store from which a service deletes old rows, and the one that it also keeps its own notes in. */
const ANSWERS = 'public.answers';
const PRUNED = ['public.inbox', ANSWERS];
const LEVELS = 'public.levels';
/** A store's own notes are no data, and neither is the stored answer to a request that was refused. */
const IS_DATA = new Map([
  [LEVELS, `not ${sqlOfKinds((kind) => kind.isWrittenAtStart)}`],
  [ANSWERS, 'status < 400'],
]);

/** Finds a table with rows that no migration has written, in a database that no move has reserved. */
export async function findData(target: Session): Promise<string | undefined> {
  const catalog = await readCatalog(target, OWN_DATABASE);
  // A migration commits its rows together with its own record.
  const migrations = catalog.migrationTables.map(({ sql }) => `select xmin::text from ${sql}`);
  const isData = migrations.length > 0 ? `xmin::text not in (${migrations.join(' union all ')})` : 'true';
  const tables = selectDataTables(catalog, isData).map((each) =>
    each.table.name === EVENTS ? { ...each, condition: 'true' } : each,
  );
  for (const { table, condition } of tables)
    if ((await target.rows(`select from only ${table.sql} where ${condition} limit 1`)).length > 0) return table.name;
  return undefined;
}

/** Finds a table in which something was written that the old database lacks. @param since the first later transaction */
export async function findNewWrite(target: Session, since: string): Promise<string | undefined> {
  const catalog = await readCatalog(target, OWN_DATABASE);
  const bookmarks = await readBookmarks(target);
  // Events are only ever added, so their number tells.
  const tables = selectDataTables(catalog, `${writtenSince(since)} and age(xmin) >= 0`).map((each) =>
    hasEventStore(catalog) && each.table.name === EVENTS ? { ...each, condition: 'false' } : each,
  );
  const counts = await countChanges(target, tables);
  const mayShrinkOrGrow = hasEventStore(catalog) ? [...PRUNED, LEVELS] : [];
  return tables.find(({ table: { name } }, at) => {
    const { total = 0, changed = 0 } = counts[at] ?? {};
    return changed > 0 || (total !== (bookmarks.get(name)?.rows ?? 0) && !mayShrinkOrGrow.includes(name));
  })?.table.name;
}

/** Returns the tables whose rows are data, each with a condition that is narrowed to those rows. */
function selectDataTables(catalog: Catalog, condition: string): { table: Table; condition: string }[] {
  const isStore = hasEventStore(catalog);
  return catalog.tables
    .filter(({ name }) => !OF_CONSUMERS.test(name) && !(isStore && OF_STORE.test(name)))
    .map((table) => ({
      table,
      condition: isStore && IS_DATA.has(table.name) ? `${condition} and ${IS_DATA.get(table.name)}` : condition,
    }));
}
