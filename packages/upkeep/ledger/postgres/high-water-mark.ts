import { firstRow, standardSnapshot, type Snapshot } from './snapshot.ts';

const POLLS = 100;
const HIGHEST = 'select coalesce(max(position), 0)::float8 as position from events';
const WRITERS = `
  select array(
    select virtualtransaction from pg_locks
    where relation = 'events'::regclass and mode = 'RowExclusiveLock' and granted
      and database = (select oid from pg_database where datname = current_database())
      and ($1::text[] is null or virtualtransaction = any($1))) as writers`;
const PAUSE = 'select pg_sleep(0.02)';

/**
 * Finds a position in the table `events` below which no more events will be committed. It reads the highest visible
 * position, and then waits for the transactions that are writing to `events` at that moment. That is enough, because a
 * transaction locks the table before it takes a position.
 * @returns undefined if one of those transactions stays open for two seconds.
 */
export async function findHighWaterMark(url: string): Promise<number | undefined> {
  for await (const position of standardSnapshot(url, waitForWriters)) return position;
  return undefined;
}

async function* waitForWriters(from: Snapshot): AsyncIterable<number> {
  const highest = await firstRow<{ position: number }>(from, HIGHEST);
  let writers: string[] | undefined;
  for (let poll = 0; poll < POLLS; poll += 1) {
    writers = (await firstRow<{ writers: string[] }>(from, WRITERS, [writers ?? null]))?.writers;
    if (writers?.length === 0) return yield highest?.position ?? 0;
    await firstRow(from, PAUSE);
  }
}
