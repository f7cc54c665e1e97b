import { readStanding } from './check.ts';
import type { OldDatabase } from './ends.ts';
import { lockServers } from './move.ts';
import type { NewDatabase, NewServers } from './new-servers.ts';
import { isInUse, readMoveRecord, revokeHandOver } from './tables/move-record.ts';
import { findNewWrite } from './tables/find-writes.ts';

/**
 * Gives the system back to `serve`, if the new services have stopped and have written nothing.
 * @throws Error in one line, before anything has changed
 */
export async function moveBack(old: OldDatabase, servers: NewServers, { dryRun }: { dryRun: boolean }): Promise<void> {
  await lockServers(servers);
  await readStanding(old, servers, await requireMark(old));
  for (const database of servers.databases) await checkUnwritten(database);
  if (dryRun) return;
  // The new databases are closed first, so that at no moment both sides may serve.
  for (const { session } of servers.databases) await revokeHandOver(session);
  await old.unmark();
}

export async function requireMark(old: OldDatabase) {
  const mark = await old.readMark();
  if (!mark) throw new Error('the system has not moved: it is still on the old database');
  return mark;
}

async function checkUnwritten({ name, session }: NewDatabase): Promise<void> {
  const since = (await readMoveRecord(session))?.handedOver;
  if (!since) return;
  const isUsed = await isInUse(session);
  const table = await session.transaction(() => findNewWrite(session, since));
  if (table !== undefined)
    throw new Error(`there is no way back: the new database ${name} has writes that the old one lacks, in ${table}`);
  if (isUsed) throw new Error(`the new database ${name} is in use: stop the new services first`);
}
