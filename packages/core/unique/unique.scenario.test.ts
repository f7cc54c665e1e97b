import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { migrate } from '@tradewind/event-store/postgres/migrate.ts';
import { Session } from '@tradewind/run/move/session.ts';
import { copyDatabase } from '@tradewind/run/move/tables/copy-database.ts';
import { findNewWrite } from '@tradewind/run/move/tables/find-writes.ts';
import { handOver, readMoveRecord, writeMoveRecord } from '@tradewind/run/move/tables/move-record.ts';
import { SystemOnPostgres } from '../../../test/harness/system-on-postgres.ts';
import { loadSystem } from '../systems/load.ts';

const running = new SystemOnPostgres();
const sessions: Session[] = [];
afterAll(async () => {
  await Promise.all(sessions.map((each) => each.close()));
  await running.close();
});

const setEmail = async (user: string, mailbox: number) =>
  (await running.request(`POST /users/${user}/email`, { email: `${mailbox}@example.com` })).status;

test("on PostgreSQL, each address has one winner, who keeps it in a move's copy of the store", async () => {
  const forum = await loadSystem(path.join(import.meta.dirname, '../../../test/systems/forum/system.ts'));
  await running.start(forum);
  const answers = await Promise.all(Array.from({ length: 30 }, (_, n) => setEmail(`u${n}`, n % 3)));
  expect(answers.filter((status) => status !== 409)).toEqual([200, 200, 200]);
  await running.stop();

  const copy = await running.createDatabase();
  const [source, target] = [await Session.open(running.databases['users']!, 'read'), await Session.open(copy, 'write')];
  sessions.push(source, target);
  await writeMoveRecord(target, { source: 'forum', move: 'first' });
  await migrate(copy);
  await copyDatabase({ source, target, onRows: () => undefined }, 'users', { schema: 'public', prefix: 'none__' });
  await handOver(target);
  running.databases['users'] = copy;
  await running.start(forum);

  expect(await setEmail('late', 0)).toBe(409);
  // Neither the start nor a refusal closes the way back.
  expect(await findNewWrite(target, (await readMoveRecord(target))!.handedOver!)).toBeUndefined();
  expect(await setEmail('late', 3)).toBe(200);
  expect((await running.checkLedger()).invariants.filter(({ holds }) => !holds)).toEqual([]);
}, 60_000);
