import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { testDatabase } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { awaitMove, MOVE_STATE } from './await-move.ts';
import { withConnection } from './with-connection.ts';

let database: Awaited<ReturnType<typeof testDatabase>>;
beforeAll(async () => void (database = await testDatabase()));
afterAll(() => database.drop());

const run = (statement: string) => withConnection(database.url, (connection) => connection.query(statement));
const wait = (signal = new AbortController().signal) =>
  awaitMove(database.url, { clock, logger: systemLogger({ level: 'silent' }), until: 0, signal });

test('a service waits only while a move is filling its database, says that it does, and can be stopped', async () => {
  await wait();
  await run(`
    create schema tradewind_move; create table ${MOVE_STATE} (handed_over xid8, awaited_at timestamptz);
    insert into ${MOVE_STATE} default values`);
  let hasStarted = false;
  const starting = wait().then(() => (hasStarted = true));
  await waitUntil(
    'it says so',
    async () => (await run(`select from ${MOVE_STATE} where awaited_at is not null`)).rowCount === 1,
  );
  await expect(wait(AbortSignal.timeout(100))).rejects.toThrow('has not handed the database over');
  expect(hasStarted).toBe(false);
  await run(`update ${MOVE_STATE} set handed_over = pg_current_xact_id()`);
  await starting;
  await wait();
});
