import type { Connection } from './connection.ts';

/**
 * A sequence, by its name or by the column that owns it. `highest` is an SQL expression for the highest of its values
 * that is stored; by default, the maximum of the column. All fields go into statements as they are.
 */
export type Sequence = { name: string; highest: string } | { table: string; column: string; highest?: string };

/** The key of the advisory lock under which a sequence is advanced. The number is arbitrary. */
const LOCK = 1_702_260_402;
/** An advanced sequence skips this many values, since running processes may remember values whose rows are gone. */
const MARGIN = 1_000_000;

/**
 * Returns those of these sequences that would give a value which is stored already. Logical replication leaves them so:
 * it copies rows, but no sequences.
 */
async function findLaggingSequences(connection: Connection, sequences: Sequence[]): Promise<Sequence[]> {
  const { rows } = await connection.query<{ lags: boolean[] }>(
    `select array[${sequences.map(toLagCondition).join(', ')}] as lags`,
  );
  return sequences.filter((_, at) => rows[0]?.lags[at]);
}

/** Moves each sequence that lags beyond its stored values. Any number of processes may do so at once. */
export async function advanceSequences(connection: Connection, sequences: Sequence[]): Promise<void> {
  for (const sequence of await findLaggingSequences(connection, sequences)) {
    const { id, highest } = toExpressions(sequence);
    // The condition is tested again under the lock, or a second process could set the sequence back.
    await connection.query(`
      select pg_advisory_xact_lock(${LOCK});
      select setval(${id}, ${highest} + ${MARGIN}) where ${toLagCondition(sequence)}`);
  }
}

/**
 * Rows are read in the statement's snapshot, and a sequence as it is afterwards, so a writer cannot make a sequence seem
 * to lag. An identity column needs no rights on its sequence, so a user may lack them; that sequence is passed over.
 */
export function toLagCondition(sequence: Sequence): string {
  const { id, highest } = toExpressions(sequence);
  if ('name' in sequence) return `${highest} > (select last_value - (not is_called)::int from ${sequence.name})`;
  const mayAdvance = `has_sequence_privilege(${id}, 'select, usage') and has_sequence_privilege(${id}, 'update')`;
  return `case when ${mayAdvance} and not pg_is_in_recovery() then ${highest} > coalesce(pg_sequence_last_value(${id}), 0) end`;
}

function toExpressions(sequence: Sequence): { id: string; highest: string } {
  if ('name' in sequence) return { id: `'${sequence.name}'::regclass`, highest: sequence.highest };
  const { table, column, highest = `(select max(${column}) from ${table})` } = sequence;
  return { id: `pg_get_serial_sequence('${table}', '${column}')::regclass`, highest };
}
