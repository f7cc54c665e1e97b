import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import { allRows, firstRow, type Snapshot } from '@tradewind/upkeep/ledger/postgres/snapshot.ts';

export interface StoredView {
  view: string;
  version: number;
  /** The generation that is read. */
  live: string;
}

export async function hasTable(from: Snapshot, table: string): Promise<boolean> {
  return (await firstRow(from, 'select where to_regclass($1) is not null', [table])) !== undefined;
}

/** Lists the built versions of the views in a database, declared or not. The version that was used last comes last. */
export async function listStoredViews(from: Snapshot, url: string): Promise<StoredView[]> {
  const table = `${schemaNamed(url, 'views')}.catalogues`;
  const query = `select view, version, live, notes from ${table} where live is not null order by view, version`;
  const all = (await hasTable(from, table))
    ? await allRows<StoredView & { notes: { usedAt: number } }>(from, query)
    : [];
  return all.sort((a, b) => a.notes.usedAt - b.notes.usedAt);
}

/** Returns the last used version of each view, except for the views with these names. */
export function exceptViews(all: StoredView[], names: string[]): StoredView[] {
  return [...new Map(all.filter(({ view }) => !names.includes(view)).map((each) => [each.view, each])).values()];
}
