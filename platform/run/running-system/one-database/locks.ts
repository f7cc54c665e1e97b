import { hash, randomInt } from 'node:crypto';

const LOCKS = {
  /** Each process holds this lock in shared mode while its services run. */
  running: 2,
  /** The `pause` of the format before. A process that serves holds it, so that the fenced ones take no more requests. */
  earlierPause: 3,
  /** Every transaction of a service holds this lock in shared mode. While a command holds it, they are refused. */
  fence: 4,
  /** A command holds this lock while it wants the services stopped. */
  pause: 5,
};

/** The second keys from here on are the numbers of processes. */
const FIRST_PROCESS = 100;

/** Returns the two keys of an advisory lock of the system in a schema, as arguments for SQL. Locks end with their session. */
export function lockOf(schema: string, name: keyof typeof LOCKS): string {
  return `${classOf(schema)}, ${LOCKS[name]}`;
}

/** Draws the number of a process that serves, and the keys of the lock by which others see that it lives. */
export function drawPresence(schema: string): { number: number; lock: string } {
  const number = randomInt(FIRST_PROCESS, 2 ** 31);
  return { number, lock: `${classOf(schema)}, ${number}` };
}

/** Returns the query for the `number` and the backend's `pid` of each process that serves the system in a schema. */
export function selectPresent(schema: string): string {
  return `
    select objid::text as number, pid from pg_locks where locktype = 'advisory' and objsubid = 2 and classid = ${classOf(schema)}
      and objid >= ${FIRST_PROCESS} and database = (select oid from pg_database where datname = current_database())`;
}

function classOf(schema: string): number {
  return hash('sha256', `tradewind ${schema}`, 'buffer').readUInt32BE() >>> 1;
}
