import type { Binding, RetryPolicy, Topology } from '../port.ts';
import {
  findMissingTopology,
  retryPolicyOf,
  type DeclaredExchange,
  type DeclaredQueue,
  type DeclaredTopology,
} from '../topology.ts';
import type { ExchangeKind } from '../routing.ts';
import type { TasksDatabase, Queryable } from './database.ts';

const READ = {
  name: 'tasks-topology',
  text: `
    select version::float8 as version,
      (select coalesce(json_agg(json_build_object('name', name, 'kind', kind)), '[]') from tasks.exchanges) as exchanges,
      (select coalesce(json_agg(json_build_object('id', id, 'name', name, 'retry', retry, 'owner', owner)), '[]') from tasks.queues) as queues,
      (select coalesce(json_agg(json_build_object('exchange', b.exchange, 'queue', q.name, 'pattern', b.pattern) order by b.id), '[]')
        from tasks.bindings b join tasks.queues q on q.id = b.queue) as bindings
    from tasks.topology`,
};
/** The statement that takes a session's advisory lock. The first migration says what these locks mean. */
const LOCK_SESSION = { name: 'tasks-lock-session', text: 'select pg_advisory_xact_lock_shared(1952543595, $1)' };
const LOCK = { name: 'tasks-lock', text: 'select pg_advisory_xact_lock(1952543595, 0)' };
const DECLARE = { name: 'tasks-declare', text: 'select tasks.declare($1, $2, $3, $4)' };
const DROP = { name: 'tasks-drop', text: 'select tasks.drop_queues($1)' };

interface Row {
  version: number;
  exchanges: { name: string; kind: ExchangeKind }[];
  queues: { id: number; name: string; retry: RetryPolicy; owner: number | null }[];
  bindings: Binding[];
}

export interface StoredQueue extends DeclaredQueue {
  id: number;
}

/** The topology at one version. */
export interface StoredTopology extends DeclaredTopology {
  version: number;
  queues: Map<string, StoredQueue>;
}

/**
 * The topology as last read. Another process may have changed it since: publishing notices that, and reads it again.
 */
export class TopologyCache {
  readonly #database: TasksDatabase;
  #cached: Promise<StoredTopology> | undefined;
  /** The result of the last reading that has ended. */
  known: StoredTopology | undefined;

  constructor(database: TasksDatabase) {
    this.#database = database;
  }

  cached(): Promise<StoredTopology> {
    return this.#cached ?? this.refresh();
  }

  refresh(): Promise<StoredTopology> {
    const reading = read(this.#database).then((topology) => (this.known = topology));
    this.#cached = reading;
    reading.catch(() => {
      if (this.#cached === reading) this.#cached = undefined;
    });
    return reading;
  }

  /**
   * Creates the missing parts of a topology.
   * @param owner the session that the temporary queues belong to; 0 if there are none.
   */
  async declare(topology: Topology, owner: number): Promise<void> {
    // Most starts find nothing missing, and then need not wait for the lock that all declarations share.
    if (owner === 0 && isEmpty(findMissingTopology(await this.refresh(), topology, owner))) return;
    await this.#database.transaction(async (connection) => {
      if (owner !== 0) await connection.rows(LOCK_SESSION, [owner]);
      await connection.rows(LOCK);
      const { exchanges, queues, bindings } = findMissingTopology(await read(connection), topology, owner);
      if (isEmpty({ exchanges, queues, bindings })) return;
      const stored = queues.map((queue) => ({
        name: queue.name,
        retry: retryPolicyOf(queue),
        owner: queue.temporary ? owner : null,
      }));
      await connection.rows(DECLARE, [
        JSON.stringify(exchanges),
        JSON.stringify(stored),
        JSON.stringify(bindings),
        owner,
      ]);
    });
    await this.refresh();
  }

  /** Deletes queues with their messages. */
  async drop(queues: number[]): Promise<void> {
    await this.#database.rows(DROP, [queues]);
    await this.refresh();
  }
}

function isEmpty({ exchanges, queues, bindings }: Topology): boolean {
  return exchanges.length + queues.length + bindings.length === 0;
}

async function read(connection: Queryable): Promise<StoredTopology> {
  const [row] = await connection.rows<Row & Record<string, unknown>>(READ);
  if (!row) throw new Error('tasks.topology is empty');
  const exchanges = new Map(
    row.exchanges.map(({ name, kind }): [string, DeclaredExchange] => [name, { kind, bindings: [] }]),
  );
  for (const { exchange, queue, pattern } of row.bindings) exchanges.get(exchange)?.bindings.push({ queue, pattern });
  const queues = new Map(
    row.queues.map(({ id, name, retry, owner }): [string, StoredQueue] => [
      name,
      { id, retry, ...(owner !== null && { owner }) },
    ]),
  );
  return { version: row.version, exchanges, queues };
}
