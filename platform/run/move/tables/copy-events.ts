import { setTimeout as sleep } from 'node:timers/promises';
import { NOTICE_PREFIX } from '@tradewind/core/retention/notice.ts';
import type { Session } from '../session.ts';
import { writeBookmark, type Bookmark } from './bookmarks.ts';
import type { Table } from './catalog.ts';
import type { TablePair } from './pair.ts';
import { transfer, type Route } from './transfer.ts';
import { withoutRules } from './without-rules.ts';

/** The number of events in one commit. An interrupted copy goes on after the last commit. */
const CHUNK = 50_000;
const POLL_MS = 10;

const WRITERS = `
  select virtualtransaction as id from pg_locks
  where relation = $1::oid and mode = 'RowExclusiveLock' and granted
    and database = (select oid from pg_database where datname = current_database())`;

/** Appends the events that the copy lacks. It reads no older ones, so its time does not grow with the history. */
export async function copyEvents(
  route: Route,
  { from, to }: TablePair,
  { origin, bookmark }: { origin: string; bookmark: Bookmark | undefined },
): Promise<void> {
  const { source, target } = route;
  const columns = to.columns.join();
  const end = await findSettledEnd(source, from);
  let rows = bookmark?.origin === origin ? bookmark.rows : undefined;
  const copyChunk = async () => {
    if (rows === undefined) await target.run(`truncate ${to.sql}`);
    const range = `position > ${await readEnd(target, to)} and position <= ${end}`;
    const query = `select ${columns} from ${from.sql} where ${range} order by position limit ${CHUNK}`;
    const { expired, copied } = await source.transaction(async () => ({
      expired: await repeatExpiries(route, to, query),
      copied: await transfer(route, query, `${to.sql} (${columns})`),
    }));
    rows = (rows ?? 0) + copied - expired;
    await writeBookmark(target, { name: to.name, origin, since: '0', rows });
    return copied;
  };
  while ((await withoutRules(target, [to], copyChunk)) === CHUNK);
}

/**
 * Deletes from the copy the streams that retention has deleted since, by its notices among the next events.
 * @returns the number of deleted events
 */
async function repeatExpiries({ source, target }: Route, to: Table, nextEvents: string): Promise<number> {
  const listing = `select json_array_elements_text(envelope #> '{data,streams}') as name from (${nextEvents}) as e where stream ^@ $1`;
  const streams = (await source.rows<{ name: string }>(listing, NOTICE_PREFIX)).map(({ name }) => name);
  return streams.length > 0
    ? (await target.rows(`delete from ${to.sql} where stream = any($1) returning 1`, streams)).length
    : 0;
}

/**
 * Returns a position up to which no further event will appear. An append draws its positions before it commits, while
 * it holds a lock on the table, so this waits for those that hold the lock now.
 */
async function findSettledEnd(source: Session, events: Table): Promise<bigint> {
  const end = await readEnd(source, events);
  const readWriters = async () => (await source.rows<{ id: string }>(WRITERS, events.oid)).map(({ id }) => id);
  const awaited = await readWriters();
  while (awaited.length > 0 && (await readWriters()).some((id) => awaited.includes(id))) await sleep(POLL_MS);
  return end;
}

async function readEnd(session: Session, { sql }: Table): Promise<bigint> {
  return BigInt((await session.row<{ end: string }>(`select coalesce(max(position), 0) as end from ${sql}`)).end);
}
