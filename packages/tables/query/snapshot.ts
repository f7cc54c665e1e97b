import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { PartContext } from '@tradewind/declaration/part.ts';
import type { ReadOptions } from '@tradewind/views/declared-view.ts';
import { viewErrors } from '@tradewind/views/errors.ts';
import { storeOf } from '../definition.ts';
import { readRows, type Reading, type Row } from './rows.ts';

/** The rows of a query as of one instant. */
export interface Snapshot {
  read(page: { limit: number; offset: number }): Promise<Row[]>;
  /** Keeps the server from ending the snapshot while nothing is read. */
  keepAlive(): Promise<unknown>;
}

export type InSnapshot = <Result>(work: (snapshot: Snapshot) => Promise<Result>) => Promise<Result>;

/** A simulation runs no SQL, so its queries find nothing. */
const NO_ROWS: Snapshot = { read: async () => [], keepAlive: async () => undefined };

/**
 * Creates the function that reads for one request, once the tables show the writes of `after`. That function throws
 * CodedError `view-behind`, and `view-rebuilding` if a projection's tables were not whole all the while.
 * @param check throws for a row that the caller must not get.
 */
export function snapshotFor(
  context: PartContext,
  reading: Reading,
  options: ReadOptions,
  check: (row: Row) => Row,
): InSnapshot {
  const store = storeOf(context, reading.query.tables);
  if (!store) return (work) => work(NO_ROWS);
  const sources = reading.query.projections.map((each) => context.use(each));
  const readBuilds = async () => (await Promise.all(sources.map((each) => each.currentBuild()))).join();
  return async (work) => {
    const builds = await readBuilds();
    for (const each of sources) await each.awaitWrites(options);
    const result = await store.transact('read', (transaction) => {
      // Under overload, a request may have waited for its connection longer than its caller has.
      if (context.runtime.clock.now() >= (options.deadline ?? Infinity))
        throw new Problem('deadline-exceeded', 'No connection to the tables was free in time.');
      return work({
        read: async (page) => (await readRows(transaction, reading, page)).map(check),
        keepAlive: () => transaction.connection.query('select'),
      });
    });
    // An emptied table looks empty even to an older snapshot, so the snapshot itself cannot tell.
    if (builds !== (await readBuilds())) throw viewErrors.error('view-rebuilding');
    return result;
  };
}
