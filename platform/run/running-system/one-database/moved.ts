import type { OneDatabase } from './open.ts';

type Database = Pick<OneDatabase, 'session'>;

/** The session does not wait for the disk otherwise. */
const MARK = `update platform set moved = $1 from (select set_config('synchronous_commit', 'on', true)) as durably`;

/** Reads what `tradewind move` has noted; undefined if the system has not left this database. */
export async function readMoved({ session }: Database): Promise<unknown> {
  return (await session.query<{ moved: unknown }>('select moved from platform'))[0]?.moved ?? undefined;
}

/** Marks the database as left: its processes stay stopped, and no new one starts. Call it during a pause. */
export async function markMoved({ session }: Database, note: object): Promise<void> {
  await session.query(MARK, [JSON.stringify(note)]);
}

/** Lets the processes of the database serve again. */
export async function unmarkMoved({ session }: Database): Promise<void> {
  await session.query(MARK, [null]);
  await session.announce('pause');
}
