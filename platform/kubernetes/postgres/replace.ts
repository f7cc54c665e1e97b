import { hash } from 'node:crypto';
import { planCarry, planSkip, readSequences, setSequences } from './sequences.ts';
import { admitServed } from './served.ts';
import { runSql, untilEnded, type Server } from './server.ts';
import type { Work } from './work.ts';

const LONGEST_NAME = 63;
const DROP_COPY = `drop database if exists :"copy" with (force);`;
/** A limit of zero keeps everybody out but the administrator. */
const CLOSE = `
  alter database :"name" connection limit 0;
  select count(pg_terminate_backend(pid)) as ended from pg_stat_activity where datname = :'name' \\gset`;
const LEFT = `select datname from pg_database where datname ~ '^[a-z0-9_-]+(_replaced_[0-9]{14}|[.]incoming)$' order by 1;`;
const REOPEN = `select format('alter database %I connection limit -1', datname) from pg_database where datname = :'name' \\gexec`;
/**
 * Both databases are renamed in one transaction, so the service finds either the former one or the whole copy. The kept one
 * is opened for CloudNativePG's exporter of metrics, and pg_hba.conf admits no service to it.
 */
const SWAP = `
  select exists (select from pg_database where datname = :'name') as exists \\gset
  \\if :exists
    ${CLOSE}
    begin;
    alter database :"name" rename to :"kept";
    alter database :"kept" connection limit -1;
    select :'kept';
  \\else
    begin;
  \\endif
  alter database :"copy" rename to :"name";
  commit;`;

/** Copies a database to another server, under a name that no service uses. The data passes through this process. */
export async function stageCopy(
  { from, to }: { from: Server; to: Server },
  { name, owner }: { name: string; owner: string },
  { signal, show }: Work,
): Promise<void> {
  const copy = copyOf(name);
  await runSql(to, `${DROP_COPY} create database :"copy" owner :"owner" template template0;`, { copy, owner });
  const dump = from('pg_dump', ['--format=custom', '--no-subscriptions', `--dbname=${name}`]);
  const load = to('pg_restore', ['--single-transaction', `--dbname=${copy}`]);
  let bytes = 0;
  dump.stdin.end();
  dump.stdout.on('data', (chunk: Buffer) => show(`Copying ${name}, ${Math.round((bytes += chunk.length) / 1e6)} MB`));
  dump.stdout.once('end', () => show(`Building the indexes of ${name}`)).pipe(load.stdin);
  load.stdout.resume();
  try {
    await Promise.all([untilEnded(dump, signal), untilEnded(load, signal)]);
  } finally {
    dump.stdout.destroy();
    for (const each of [dump, load]) each.kill();
  }
  await admitServed(to, copy, 'original');
  await runSql(to, 'analyze;', { database: copy });
}

export async function discardCopy(server: Server, name: string): Promise<void> {
  await runSql(server, DROP_COPY, { copy: copyOf(name) });
}

/** Puts the staged copy in a database's place. @returns the name under which the former database is kept, if there was one */
export async function swapInCopy(server: Server, name: string, now: Date): Promise<string | undefined> {
  const kept = withSuffix(name, `_replaced_${now.toISOString().replaceAll(/\D/g, '').slice(0, 14)}`);
  try {
    return (await runSql(server, SWAP, { name, kept, copy: copyOf(name) })) || undefined;
  } catch (error) {
    await reopenDatabase(server, name);
    throw error;
  }
}

/** Makes each sequence of the user's tables in the staged copy skip numbers. @throws Error in one line */
export async function skipNumbersInCopy(server: Server, name: string, count: bigint): Promise<void> {
  await setSequences(server, copyOf(name), planSkip(await readSequences(server, copyOf(name)), count));
}

/**
 * Closes a database before its swap, and lets the sequences of the user's tables in the copy go on where its own are. Otherwise the
 * steps that a recovery repeats would give numbers out again.
 * @returns the sequences whose last number the database no longer has.
 */
export async function carrySequences(server: Server, name: string): Promise<string[]> {
  const restored = await readSequences(server, copyOf(name));
  if (restored.length === 0) return [];
  try {
    // The database may be dropped, or too damaged to read.
    const present = await closeDatabase(server, name)
      .then(() => readSequences(server, name))
      .catch(() => []);
    const { values, unknown } = planCarry(restored, present);
    await setSequences(server, copyOf(name), values);
    return unknown;
  } catch (error) {
    await reopenDatabase(server, name);
    throw error;
  }
}

/** Lists the databases that a swap has kept, and the copies that no swap has taken. */
export async function listLeftDatabases(server: Server, signal?: AbortSignal): Promise<string[]> {
  return (await runSql(server, LEFT, {}, signal)).split('\n').filter(Boolean);
}

/** Ends all sessions of a database, and refuses new ones. */
export async function closeDatabase(server: Server, name: string): Promise<void> {
  // The second round ends a session that was logging in during the first.
  await runSql(server, `${CLOSE}\nselect pg_sleep(0.2);${CLOSE}`, { name });
}

export async function reopenDatabase(server: Server, name: string): Promise<void> {
  await runSql(server, REOPEN, { name });
}

/** The name has a character that no declared database can have, since a leftover of that name is dropped. */
function copyOf(name: string): string {
  return withSuffix(name, '.incoming');
}

/** PostgreSQL would cut a long name short, which could give it the name of another database. */
function withSuffix(name: string, suffix: string): string {
  const room = LONGEST_NAME - suffix.length;
  return (name.length > room ? name.slice(0, room - 8) + hash('sha256', name).slice(0, 8) : name) + suffix;
}
