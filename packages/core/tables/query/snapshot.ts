import type { Clock } from '@tradewind/chassis/clock.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { PartContext } from '../../parts/part.ts';
import type { ReadOptions } from '../../views/declared-view.ts';
import { viewErrors } from '../../views/errors.ts';
import { dependOnRows } from '../changes/source.ts';
import { storeOf } from '../definition.ts';
import type { TableStore, TableTransaction } from '../port.ts';
import { isProjection } from '../projection/definition.ts';
import { readAllRows } from './all-rows.ts';
import type { Page } from './paged-statement.ts';
import { readRows, type Reading, type Row } from './rows.ts';

/** The rows of a query as of one instant. */
export interface Snapshot {
  read(page: Page): Promise<Row[]>;
  /** Reads on in the whole list. It returns at least this many rows, unless the list has ended. */
  readMore(least: number): Promise<Row[]>;
  /** Keeps the server from ending the snapshot while nothing is read. It throws once a rebuild waits for the tables. */
  keepAlive(): Promise<unknown>;
}

export type InSnapshot = <Result>(work: (snapshot: Snapshot) => Promise<Result>) => Promise<Result>;

/** A simulation runs no SQL, so its queries find nothing. */
const NO_ROWS: Snapshot = { read: async () => [], readMore: async () => [], keepAlive: async () => undefined };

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
  dependOnRows(reading);
  const store = storeOf(context, reading.query.tables);
  if (!store) return (work) => work(NO_ROWS);
  const sources = reading.query.projections.map((each) => context.use(each));
  const readBuilds = async () => (await Promise.all(sources.map((each) => each.currentBuild()))).join();
  return async (work) => {
    const builds = await readBuilds();
    for (const each of sources) await each.awaitWrites(options);
    // An emptied table looks empty even to an older snapshot, so the snapshot itself cannot tell.
    const checkBuilds = async () => {
      if (builds !== (await readBuilds())) throw viewErrors.error('view-rebuilding');
    };
    // A rebuild cannot empty the tables before this snapshot has ended, so a long export gives way to it.
    const giveWay = inBackground(checkBuilds);
    const inTransaction = (transaction: TableTransaction) => {
      const inTime = (read: () => Promise<Row[]>) => until(options.deadline, context.runtime.clock, read);
      let batches: AsyncGenerator<Row[], void> | undefined;
      return work({
        read: async (page) => (await inTime(() => readRows(transaction, reading, page))).map(check),
        async readMore(least) {
          const isFirst = !batches;
          const source = (batches ??= readAllRows(transaction, reading));
          // The later rows of an export are read after its answer has begun.
          const rows = await (isFirst ? inTime(() => take(source, least)) : take(source, least));
          if (isFirst || rows.length < least) await checkTablesRead(context, store, transaction);
          return rows.map(check);
        },
        keepAlive: () => transaction.connection.query('select').then(giveWay),
      });
    };
    const result = await store.transact('read', inTransaction, { tenant: reading.caller.tenant });
    // The check needs another connection. Transactions that waited for one could hold all those of a pooler.
    await checkBuilds();
    return result;
  };
}

async function take(batches: AsyncGenerator<Row[], void>, least: number): Promise<Row[]> {
  const rows: Row[] = [];
  while (rows.length < least) {
    const next = await batches.next();
    if (next.done) break;
    rows.push(...next.value);
  }
  return rows;
}

/**
 * Checks that each table which a transaction has read was whole in its snapshot, whether or not `from` names its projection.
 * @throws CodedError `view-rebuilding`
 */
async function checkTablesRead(
  { parts }: PartContext,
  store: TableStore,
  transaction: TableTransaction,
): Promise<void> {
  const tables = await store.contentsIn(transaction).read();
  if (tables.some(({ isReplaced }) => isReplaced)) throw viewErrors.error('view-rebuilding');
  for (const { name, definition } of parts.filter(isProjection)) {
    if (!tables.some((table) => definition.fills.includes(table.name))) continue;
    const stored = await store.progressOf(name, transaction).read();
    if (stored?.state.phase.type !== 'whole') throw viewErrors.error('view-rebuilding');
  }
}

/** Returns a function that begins `check` unless it is running, and throws what an earlier one has thrown. */
function inBackground(check: () => Promise<void>): () => void {
  let state: { type: 'idle' | 'running' } | { type: 'failed'; error: unknown } = { type: 'idle' };
  return () => {
    if (state.type === 'failed') throw state.error;
    if (state.type === 'running') return;
    state = { type: 'running' };
    check().then(
      () => (state = { type: 'idle' }),
      (error: unknown) => (state = { type: 'failed', error }),
    );
  };
}

/** Gives up on a read at the request's deadline. That ends its transaction, which cancels its statement. */
function until(deadline: number | undefined, clock: Clock, read: () => Promise<Row[]>): Promise<Row[]> {
  if (deadline === undefined) return read();
  return new Promise((resolve, reject) => {
    const giveUp = (why: string) => reject(new Problem('deadline-exceeded', why));
    if (clock.now() >= deadline) return giveUp('No connection to the tables was free in time.');
    const cancel = clock.after(deadline - clock.now(), () => giveUp('The query did not end in time.'));
    read().finally(cancel).then(resolve, reject);
  });
}
