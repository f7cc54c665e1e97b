import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import type { Connection } from './connection.ts';
import { sqlstate } from './errors.ts';
import { StandardClient } from './standard-client.ts';
import { FORMAT, FORMAT_SETTING, standardTypes } from './standard.ts';

// The fence keeps the processes of earlier releases from writing to a database: see docs/adr/0068-one-fence.md.
// Each of our tables has a trigger that calls one function, and the number in that function is the database's format.

const NAME = 'tradewind_fence';
const FUNCTION = `to_regprocedure(quote_ident(current_schema()) || '.${NAME}()')`;
/** The SQLSTATE of a refused write. Its class is none that any release takes for the fault of a record or a command. */
const REFUSED = 'TW020';
const LOCK = 1_702_260_402;
const LOCK_NOT_AVAILABLE = '55P03';
/** A request for a table's lock holds up the writers behind it. Every tenth outlasts the second after which autovacuum gives way. */
const GUARDING = { timeoutMs: 100, longTimeoutMs: 1_500, pauseMs: 1_000 };
const POLL_MS = 50;
/** A transaction that was open for longer than this may have been followed by another long one. */
const LONG_MS = 5_000;

/** The SQL of a database's format. It is 0 if migrations have run there without a fence, and today's if none has run. */
export const STORED_FORMAT = `coalesce(
  (select substring(prosrc from '[0-9]+')::int from pg_proc where oid = ${FUNCTION}),
  (select 0 from pg_class c join pg_attribute a on a.attrelid = c.oid and a.attname = 'run_on'
    where pg_table_is_visible(c.oid) and c.relname ~ '_migrations$' limit 1),
  ${FORMAT})`;

const UNGUARDED = `
  select c.oid::regclass::text as name from unnest($1::text[]) with ordinality as given (name, place)
  join pg_class c on c.oid = to_regclass(given.name) and c.relkind = 'r'
  where not exists (select from pg_trigger where tgrelid = c.oid and tgname = '${NAME}') order by place`;

/** Autovacuum is left out, since it gives way to a migration. */
const OPEN_TRANSACTIONS = `
  select distinct virtualtransaction as id from pg_locks l
  join pg_trigger t on t.tgrelid = l.relation and t.tgfoid = ${FUNCTION}
  where l.database = (select oid from pg_database where datname = current_database())
    and l.granted and l.mode <> 'ShareUpdateExclusiveLock' and l.pid is distinct from pg_backend_pid()`;

export async function readFormat(connection: Connection): Promise<number> {
  const text = `select ${STORED_FORMAT} as format`;
  return (await connection.query<{ format: number }>({ text, types: standardTypes })).rows[0]?.format ?? 0;
}

/** Lists those of the tables that exist, and lack the fence's trigger. */
export async function listUnguarded(connection: Connection, tables: readonly string[]): Promise<string[]> {
  const { rows } = await connection.query<{ name: string }>({ text: UNGUARDED, values: [tables] });
  return rows.map(({ name }) => name);
}

/** Creates the fence if it is missing. It is up in a new database, and down in one that an earlier release may still use. */
export async function installFence(session: Connection): Promise<void> {
  await changeFence(session, async () => ((await hasFence(session)) ? undefined : readFormat(session)));
}

export async function hasFence(session: Connection): Promise<boolean> {
  return (await session.query(`select where ${FUNCTION} is not null`)).rowCount === 1;
}

/** Gives tables the fence's trigger. Each has a transaction of its own, so that no writer can deadlock with it. */
export async function guardTables(session: Connection, tables: readonly string[]): Promise<void> {
  for (const table of await listUnguarded(session, tables))
    for (let attempt = 1; ; attempt += 1) {
      if (await tryToGuard(session, table, attempt % 10 === 0 ? GUARDING.longTimeoutMs : GUARDING.timeoutMs)) break;
      await sleep(GUARDING.pauseMs);
    }
}

/** Waits until each transaction that now uses a guarded table has ended. It blocks none of them. */
export async function awaitOpenTransactions(session: Connection, signal?: AbortSignal): Promise<void> {
  const list = async () => (await session.query<{ id: string }>(OPEN_TRANSACTIONS)).rows.map(({ id }) => id);
  for (let open = await list(); open.length > 0;) {
    await sleep(POLL_MS, undefined, { signal });
    const now = await list();
    open = open.filter((id) => now.includes(id));
  }
}

/**
 * Waits until no long transaction, such as a dump, uses a guarded table. The migrations behind the fence would wait for it
 * while nobody serves.
 */
export function awaitQuiet(url: string, signal: AbortSignal): Promise<void> {
  return inSession(url, async (session) => {
    for (let beganAt = -Infinity; performance.now() - beganAt > LONG_MS;) {
      beganAt = performance.now();
      await awaitOpenTransactions(session, signal);
    }
  });
}

/** Raises a database's fence. From this commit on, it refuses each write of an earlier release. */
export function raiseFence(url: string): Promise<void> {
  return inSession(url, (session) =>
    changeFence(session, async () => ((await readFormat(session)) < FORMAT ? FORMAT : undefined)),
  );
}

async function inSession(url: string, work: (session: Connection) => Promise<void>): Promise<void> {
  const client = new StandardClient({ url, queryTimeoutMs: 30_000 });
  try {
    await client.openSession({ synchronous_commit: 'on' });
    await work(client);
  } finally {
    await client.end();
  }
}

/** @param choose returns the format that the fence is to have, or undefined to leave it. It runs while no other process can change it. */
async function changeFence(session: Connection, choose: () => Promise<number | undefined>): Promise<void> {
  await session.query(`begin; select pg_advisory_xact_lock(${LOCK}, 0)`);
  const format = await choose();
  if (format !== undefined) await session.query(toFunction(format));
  await session.query('commit');
}

/** A person at psql and a restore are no processes of ours, so they may write. */
function toFunction(format: number): string {
  const message = `this database has the format ${format}, to which an earlier release of Tradewind cannot write`;
  return `
    create or replace function ${NAME}() returns trigger language plpgsql as $$
    begin
      if ${format} <= coalesce(nullif(current_setting('${FORMAT_SETTING}', true), '')::int, 0) then return null; end if;
      if current_setting('application_name') in ('psql', 'pg_restore') then return null; end if;
      raise exception ${pg.escapeLiteral(message)} using errcode = '${REFUSED}',
        hint = 'Run the later release, or restore a backup. To write by hand, first run: set ${FORMAT_SETTING} = ${format}';
    end $$`;
}

/** The commit does not wait for the disk: each start adds a trigger that is missing, and raising the fence does wait. */
async function tryToGuard(session: Connection, table: string, timeoutMs: number): Promise<boolean> {
  try {
    await session.query(`
      set local lock_timeout = ${timeoutMs}; set local synchronous_commit = off;
      create or replace trigger ${NAME} before insert or update or delete or truncate on ${table}
      for each statement execute function ${NAME}()`);
    return true;
  } catch (error) {
    if (sqlstate(error) !== LOCK_NOT_AVAILABLE) throw error;
    return false;
  }
}
