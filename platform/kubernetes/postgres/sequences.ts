import { runSql, type Server } from './server.ts';

/** The sequences of the event store, the log, the work queue, parked records and migrations, which repair themselves or are recovered. */
const OURS = /(^|__)(log|tasks|parking)"?\.|(?<!tables"?)\.positions$|_migrations_id_seq$/;
/** `pg_sequences` has no value for a sequence that was restarted, so each one is read itself. */
const READ = `
  select format(
    'select json_build_array(%1$L, (last_value::numeric - (not is_called)::int * %2$s::numeric)::text, %2$L, %3$L, log_cnt) from %1$s',
    format('%I.%I', schemaname, sequencename), increment_by, case when increment_by > 0 then max_value else min_value end)
  from pg_sequences where not starts_with(schemaname, 'pg_temp') order by schemaname, sequencename \\gexec`;
const SET = `select count(setval(key::regclass, value::bigint)) from json_each_text(:'values');`;

export interface Sequence {
  /** With its schema, and quoted where SQL needs that. */
  name: string;
  /** One step before the next number. */
  last: bigint;
  step: bigint;
  /** The last number that the sequence can give. */
  limit: bigint;
  /** How many further numbers the WAL already counts as given. A replay takes the sequence past them. */
  loggedAhead: bigint;
}

export function isUsers(sequence: string): boolean {
  return !OURS.test(sequence);
}

/** Reads the sequences of the user's own tables. */
export async function readSequences(server: Server, database: string): Promise<Sequence[]> {
  const rows = (await runSql(server, READ, { database })).split('\n').filter(Boolean);
  return rows
    .map((row) => JSON.parse(row) as [string, string, string, string, number])
    .filter(([name]) => isUsers(name))
    .map(([name, last, step, limit, loggedAhead]) => ({
      name,
      last: BigInt(last),
      step: BigInt(step),
      limit: BigInt(limit),
      loggedAhead: BigInt(loggedAhead),
    }));
}

/** Sets the number that each sequence has given last. */
export async function setSequences(server: Server, database: string, values: Map<string, bigint>): Promise<void> {
  const texts = Object.fromEntries([...values].map(([name, value]) => [name, String(value)]));
  if (values.size > 0) await runSql(server, SET, { database, values: JSON.stringify(texts) });
}

/** Moves each sequence on by a count of numbers. @throws Error in one line if one would have no number left */
export function planSkip(sequences: Sequence[], count: bigint): Map<string, bigint> {
  const full = sequences.find(({ last, step, limit }) => (limit - last) / step <= count);
  if (full) throw new Error(`the sequence ${full.name} ends at ${full.limit}, so it cannot skip ${count} numbers`);
  return new Map(sequences.map(({ name, last, step }) => [name, last + step * count]));
}

/**
 * Decides how restored sequences go on where the present ones are. If a present one is gone, or behind because it was made anew,
 * its last number is `unknown`. A restored one that is ahead only by the numbers that were logged ahead stays there, as after a crash.
 */
export function planCarry(restored: Sequence[], present: Sequence[]) {
  const values = new Map<string, bigint>();
  const unknown: string[] = [];
  for (const { name, last, step, limit } of restored) {
    const now = present.find((each) => each.name === name);
    const isPast = (first: bigint, second: bigint) => (first - second) * step > 0n;
    if (!now || isPast(last, now.last + now.loggedAhead * now.step) || isPast(now.last, limit)) unknown.push(name);
    else if (isPast(now.last, last)) values.set(name, now.last);
  }
  return { values, unknown };
}
