import type { Session } from '../session.ts';

/** How far a table has been copied. It is stored in the new database, in the same commit as the rows. */
export interface Bookmark {
  name: string;
  /** Names the old table and the history of its server. A transaction id means nothing for another origin. */
  origin: string;
  /** The copy has what all transactions before this id wrote. */
  since: string;
  /** The number of rows in the copy. */
  rows: number;
}

export const BOOKMARKS = 'tradewind_move.bookmarks';

export const CREATE_BOOKMARKS = `
  create table ${BOOKMARKS} (name text primary key, origin text not null, since xid8 not null, rows bigint not null)`;

export async function readBookmarks(target: Session): Promise<Map<string, Bookmark>> {
  const all = await target.rows<Bookmark>(`select name, origin, since::text, rows::float8 from ${BOOKMARKS}`);
  return new Map(all.map((each) => [each.name, each]));
}

export async function writeBookmark(target: Session, { name, origin, since, rows }: Bookmark): Promise<void> {
  const text = `
    insert into ${BOOKMARKS} values ($1, $2, $3, $4)
    on conflict (name) do update set origin = excluded.origin, since = excluded.since, rows = excluded.rows`;
  await target.run(text, name, origin, since, rows);
}

/** Rows carry 32 bits of a transaction id, which can be compared only over less than half of their range. */
const MAX_AGE = 2n ** 30n;

/** Whether a bookmark still says which rows have changed, at a snapshot whose oldest open transaction is `now`. */
export function isUsable(bookmark: Bookmark, origin: string, now: string): boolean {
  const age = BigInt(now) - BigInt(bookmark.since);
  return bookmark.origin === origin && age >= 0n && age < MAX_AGE;
}

/**
 * Returns the SQL condition for rows that were inserted or updated by the transaction `since` or a later one. It may
 * also hold for a few very old rows, which are then copied again.
 */
export function writtenSince(since: string): string {
  return `age(xmin) <= age('${BigInt(since)}'::xid8::xid)`;
}
