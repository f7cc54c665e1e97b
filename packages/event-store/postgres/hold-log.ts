import { SharedPool } from '@tradewind/chassis/postgres/shared/pool.ts';
import { StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import type { Outbox } from '../outbox.ts';
import type { Database } from './database.ts';
import { isTransientConflict, toStoreError } from './errors.ts';

/** Building the index reads every event once. */
const QUERY_TIMEOUT_MS = 3_600_000;
/** The switch locks the tables in another order than an append or a relay may, so PostgreSQL can abort it for a deadlock. */
const ATTEMPTS = 10;
const HOLDS_LOG = { name: 'holds-log', text: 'select holds_log() as holds' };

/** What the log needs of a store that can hold its own topic. */
export interface LogHolder extends Pick<Outbox, 'pinPartitions'> {
  holdsLog(): Promise<boolean>;
  /**
   * Gives each event that waits, and each later one, its place in the log by itself. There is no way back.
   * @param spread the number of partitions that keys are spread over.
   * @param firsts the first offset of each partition.
   * @throws CodedError `store-unavailable`
   */
  holdLog(spread: number, firsts: number[]): Promise<void>;
}

export function postgresLogHolder(url: string, database: Database, { pinPartitions }: Outbox): LogHolder {
  return {
    pinPartitions,
    holdsLog: async () => (await database.query<{ holds: boolean }>(HOLDS_LOG))[0]?.holds === true,
    holdLog(spread, firsts) {
      const hold = () => holdLog(url, spread, firsts);
      return SharedPool.of(url)?.inTurn(hold) ?? hold();
    },
  };
}

async function holdLog(url: string, spread: number, firsts: number[]): Promise<void> {
  const client = new StandardClient({ url, queryTimeoutMs: QUERY_TIMEOUT_MS });
  const hold = (attempts: number): Promise<unknown> =>
    client.query('select hold_log($1, $2)', [spread, firsts]).catch((error: unknown) => {
      if (!isTransientConflict(error) || attempts === 1) throw error;
      return hold(attempts - 1);
    });
  try {
    await client.openSession({ synchronous_commit: 'on' });
    await hold(ATTEMPTS);
  } catch (error) {
    throw toStoreError(error);
  } finally {
    await client.end();
  }
}
