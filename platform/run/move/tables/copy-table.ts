import type { Session } from '../session.ts';
import { writtenSince, type Bookmark } from './bookmarks.ts';
import type { Table } from './catalog.ts';
import type { RowCounts } from './count-changes.ts';
import type { TablePair } from './pair.ts';
import { transfer, type Route } from './transfer.ts';

/** A table to copy, with its counts in the source's snapshot. Without a bookmark, all rows count as changed. */
export interface TableWork extends TablePair, RowCounts {
  bookmark: Bookmark | undefined;
}

/** A table with fewer unchanged rows is replaced whole, which takes fewer statements than finding the difference. */
const FEW_ROWS = 100;
const ROWS_A_BUCKET = 16;
const MAX_BUCKET_BITS = 16;
const KEYS = 'pg_temp.tradewind_move_keys';

export function hasChanged({ bookmark, total, changed }: TableWork): boolean {
  return !bookmark || changed > 0 || total !== bookmark.rows;
}

/** Makes a table equal to its source, within a transaction on each side. */
export async function copyTable(route: Route, work: TableWork): Promise<void> {
  const { from, to, bookmark, total, changed } = work;
  const keeps = bookmark && to.key.length > 0 && total - changed >= FEW_ROWS;
  const condition = keeps && (await removeOutdated(route, work, bookmark)) ? writtenSince(bookmark.since) : undefined;
  if (condition === undefined) await route.target.run(`delete from only ${to.sql}`);
  const columns = to.columns.join();
  await transfer(route, `select ${columns} from only ${from.sql} where ${condition ?? true}`, `${to.sql} (${columns})`);
}

/**
 * Deletes the rows that the source has updated or deleted since the bookmark.
 * @returns whether as many rows remain as the source has left unchanged
 */
async function removeOutdated(given: Route, work: TableWork, { since, rows }: Bookmark): Promise<boolean> {
  const { from, to, total, changed } = work;
  const route = { ...given, onRows: () => undefined };
  const { target } = route;
  const keysOf = (condition: string) => `select ${to.key.join()} from only ${from.sql} where ${condition}`;
  const isListed = `exists (select from ${KEYS} k where ${to.key.map((each) => `k.${each} = t.${each}`).join(' and ')})`;
  const deleteWith = async (keys: string, condition: string) => {
    await target.run(`create temporary table ${KEYS} as select ${to.key.join()} from ${to.sql} limit 0`);
    await transfer(route, keys, KEYS);
    const deletion = `delete from only ${to.sql} t where ${condition}`;
    const [, deleted = 0] = await target.runAll([`analyze ${KEYS}`, deletion, `drop table ${KEYS}`]);
    return deleted;
  };
  const surplus = rows - (await deleteWith(keysOf(writtenSince(since)), isListed)) - (total - changed);
  if (surplus <= 0) return surplus === 0;
  // The copy now has every unchanged row, and the deleted ones. A bucket of keys is thus equal if its count is.
  const bucket = bucketOf(to, rows);
  const unchanged = `not ${writtenSince(since)}`;
  const [there, here] = await Promise.all([
    countBuckets(route.source, from, bucket, unchanged),
    countBuckets(target, to, bucket, 'true'),
  ]);
  const differing = [...here].filter(([number, count]) => there.get(number) !== count).map(([number]) => number);
  const isInDiffering = `${bucket} = any('{${differing.join()}}'::int[])`;
  const deleted = await deleteWith(keysOf(`${unchanged} and ${isInDiffering}`), `${isInDiffering} and not ${isListed}`);
  return deleted === surplus;
}

/** Returns the SQL expression that spreads a table's keys over buckets. */
function bucketOf({ key }: Table, rows: number): string {
  const bits = Math.min(MAX_BUCKET_BITS, Math.ceil(Math.log2(1 + rows / ROWS_A_BUCKET)));
  return `(hashtext(row(${key.join()})::text collate "C") & ${2 ** bits - 1})`;
}

async function countBuckets(session: Session, table: Table, bucket: string, condition: string) {
  const counts = await session.rows<{ number: number; count: string }>(
    `select ${bucket} as number, count(*) from only ${table.sql} where ${condition} group by 1`,
  );
  return new Map(counts.map(({ number, count }) => [number, count]));
}
