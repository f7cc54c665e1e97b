import { LEVEL_KINDS } from '@tradewind/event-store/levels/kinds.ts';
import { MOVE_STATE } from '@tradewind/host/postgres/await-move.ts';
import type { Session } from '../session.ts';
import { BOOKMARKS, CREATE_BOOKMARKS } from './bookmarks.ts';
import { hasEventStore, OWN_DATABASE, readCatalog } from './catalog.ts';

/** What a move has noted in a new database. */
export interface MoveRecord {
  /** Identifies the data that the database gets. */
  source: string;
  /** Identifies the set of new servers. The mark in the old database names it. */
  move: string;
  /** The first transaction after the hand-over; null while the database is being filled. */
  handedOver: string | null;
  /** Whether a service has lately been waiting for the database. */
  isAwaited: boolean;
}

/** The key of the advisory lock that a move holds in each new database. The number is arbitrary. */
const MOVE_LOCK = 1_702_260_403;

const READ = `
  select source, move, handed_over::text as "handedOver",
    coalesce(awaited_at > now() - interval '3 seconds', false) as "isAwaited"
  from ${MOVE_STATE}`;

/**
 * The processes in the roster have stopped. The checkpoint keeps its marks, which hold for the new log too, but no
 * longer names a database, so that the restore check compares the new one without reporting a replacement.
 */
const FORGET_OLD_PROCESSES = `
  update public.levels set data = '{}' where name = '${LEVEL_KINDS.roster.name}';
  update public.levels set data = (data::jsonb - 'identity' - 'run')::json where name = '${LEVEL_KINDS.checkpoint.name}'`;

/** Tries to become the only move into a database, until the session ends. */
export async function tryLock(target: Session): Promise<boolean> {
  return (await target.row<{ locked: boolean }>(`select pg_try_advisory_lock(${MOVE_LOCK}) as locked`)).locked;
}

export async function readMoveRecord(target: Session): Promise<MoveRecord | undefined> {
  const found = await target.rows('select where to_regclass($1) is not null', MOVE_STATE);
  return found.length > 0 ? target.row<MoveRecord>(READ) : undefined;
}

/** Reserves a database for a move. From now on a service that starts on it waits for the hand-over. */
export async function writeMoveRecord(
  target: Session,
  { source, move }: Pick<MoveRecord, 'source' | 'move'>,
): Promise<void> {
  await target.transaction(async () => {
    await target.run(`
      create schema tradewind_move; ${CREATE_BOOKMARKS};
      create table ${MOVE_STATE} (
        source text primary key, move text not null, handed_over xid8, awaited_at timestamptz)`);
    await target.run(`insert into ${MOVE_STATE} (source, move) values ($1, $2)`, source, move);
  });
}

/** Lets the services use a database that is complete. A second call changes nothing. */
export async function handOver(target: Session): Promise<void> {
  const isStore = hasEventStore(await readCatalog(target, OWN_DATABASE));
  await target.transaction(async () => {
    const next = '(pg_current_xact_id()::text::numeric + 1)::text::xid8';
    const isFirst = (await target.run(`update ${MOVE_STATE} set handed_over = ${next} where handed_over is null`)) > 0;
    if (isFirst && isStore) await target.run(FORGET_OLD_PROCESSES);
  });
}

/** Closes a database to the services again. They may have changed rows, so a later move copies all of it anew. */
export async function revokeHandOver(target: Session): Promise<void> {
  await target.transaction(() =>
    target.run(`update ${MOVE_STATE} set handed_over = null, awaited_at = null; update ${BOOKMARKS} set origin = ''`),
  );
}

/** Whether other sessions of the database's own user are connected, as those of a running service are. */
export async function isInUse(target: Session): Promise<boolean> {
  const others = await target.rows(`
    select from pg_stat_activity
    where datname = current_database() and usename = current_user and backend_type = 'client backend'
      and pid <> pg_backend_pid()`);
  return others.length > 0;
}
