import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type pg from 'pg';
import { connectTo, testDatabase } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { openTasksDatabase, type TasksDatabase } from './database.ts';
import { migrateTasks } from './migrate.ts';
import { BEAT } from './session.ts';

const BACKLOG = 20_000;
/** The number of rounds. PostgreSQL caches a function's plans from the sixth call on. */
const ROUNDS = 8;
const STEP = { name: 'step', text: 'select * from tasks.step($1, 0, $2, $3, $4, $5, $6, $7)' };
const AGAIN = { type: 'again', queue: 1, delayMs: 0, attempt: 2, retries: 1 };

let database: Awaited<ReturnType<typeof testDatabase>>;
let admin: pg.Client;
let session: TasksDatabase;

beforeEach(async () => {
  database = await testDatabase();
  await migrateTasks(database.url);
  admin = await connectTo(database.url);
  session = openTasksDatabase(database.url, 1);
});

afterEach(async () => {
  await admin.end();
  await database.drop();
});

test('a step and a heartbeat find their rows by index, though their plans were made on empty tables', async () => {
  const {
    rows: [me],
  } = await admin.query<{ id: number }>('insert into tasks.sessions default values returning id');
  const put = (count: number) =>
    admin.query(`insert into tasks.messages (queue, task) select 1, '{}' from generate_series(1, $1)`, [count]);
  const step = (room: number, done: number[] = [], again: number[] = []) =>
    session.rows<{ id: number }>(STEP, [
      me?.id,
      done.map(() => 1),
      done,
      again.length > 0 ? JSON.stringify(again.map((id) => ({ ...AGAIN, id }))) : null,
      [1],
      [room],
      [0],
    ]);
  const beat = (done: number[]) => session.rows(BEAT, [me?.id, 5_000, done.map(() => 1), done]);
  for (const table of ['messages', 'waiting', 'dead']) await admin.query(`vacuum analyze tasks.${table}`);
  for (let round = 0; round < ROUNDS; round += 1) {
    await put(3);
    const some = (await step(3)).map(({ id }) => id);
    await step(3, some.slice(2), some.slice(0, 1));
    await beat(some.slice(1, 2));
  }

  await put(BACKLOG);
  await admin.query(
    `insert into tasks.waiting (queue, ready_at, id, attempt, retries, redelivered, task)
     select 1, now() + interval '1 hour', 1000000 + n, 2, 1, false, '{}' from generate_series(1, $1) n`,
    [BACKLOG],
  );
  await admin.query('select pg_stat_reset()');
  const taken = (await step(10)).map(({ id }) => id);
  expect(taken).toHaveLength(10);
  await beat(taken.slice(2, 5));
  await expect(step(10, taken.slice(5), taken.slice(0, 2))).resolves.toHaveLength(10);
  await session.close(); // A connection reports its read statistics when it ends.
  await waitUntil('the statistics say what was read', async () => (await rowsRead()) > 0, { withinMs: 10_000 });
  await expect(rowsRead()).resolves.toBeLessThan(500);
});

/** Returns how many rows of the queue tables were read, by index or sequential scan, as PostgreSQL's statistics say. */
async function rowsRead(): Promise<number> {
  const {
    rows: [found],
  } = await admin.query<{ read: number }>(
    `select sum(coalesce(idx_tup_fetch, 0) + seq_tup_read)::int as read from pg_stat_user_tables where schemaname = 'tasks' and relname in ('messages', 'waiting')`,
  );
  return found?.read ?? 0;
}
