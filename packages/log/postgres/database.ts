import { StandardPool, type PostgresPoolOptions } from '@tradewind/chassis/postgres/pool.ts';
import { advanceSequences, type Sequence } from '@tradewind/chassis/postgres/sequences.ts';
import { toLogError } from './failure.ts';

/** A statement that each connection prepares once. */
export interface PreparedStatement {
  name: string;
  text: string;
}

export interface LogDatabase {
  /**
   * Runs a statement, and returns rows as arrays of columns, which are cheaper than objects.
   * @throws CodedError `log-unavailable`
   */
  rows(statement: PreparedStatement, values?: unknown[]): Promise<unknown[][]>;
  close(): Promise<void>;
}

const SETTINGS = {
  // A transaction that has lost its client releases its locks soon.
  idle_in_transaction_session_timeout: '2000',
  transaction_timeout: '10000',
  // Sequential scans are off because plans are cached, and may have been made while the tables were empty.
  enable_seqscan: 'off',
  // The planner estimates a read as a share of the whole log. As that grows, it would plan each read anew, then compile
  // it.
  plan_cache_mode: 'force_generic_plan',
  jit: 'off',
};

const SEQUENCES: Sequence[] = [
  { table: 'log.topics', column: 'topic_id' },
  { table: 'log.partitions', column: 'partition_id' },
  { table: 'log.templates', column: 'template_id' },
];

/**
 * Creates one connection, opened on demand, which runs one statement at a time.
 * @param durable whether a commit waits for the disk. Positions and leases need not: after a crash of the server,
 * leases are acquired again, and records after the last durable position are read again.
 * @param isStore set for the database of an event store that holds a topic.
 */
export function connectLogDatabase(
  url: string,
  {
    durable,
    isStore,
    ...options
  }: { durable: boolean; isStore?: true } & Pick<PostgresPoolOptions, 'watch' | 'preconditions' | 'migrations'>,
): LogDatabase {
  const pool = new StandardPool({
    ...options,
    url,
    schemas: ['log'],
    connections: 1,
    settings: { ...SETTINGS, synchronous_commit: durable ? 'on' : 'off' },
    queryTimeoutMs: 15_000,
    ...(!isStore && { onConnect: (connection) => advanceSequences(connection, SEQUENCES) }),
  });
  return {
    async rows({ name, text }, values = []) {
      try {
        return (
          await pool.withConnection((client) => client.query<unknown[]>({ name, text, values, rowMode: 'array' }))
        ).rows;
      } catch (error) {
        throw toLogError(error);
      }
    },
    close: () => pool.close(),
  };
}
