import { hash } from 'node:crypto';
import type { TableTransaction } from '../port.ts';
import { CursorPage } from './cursors.ts';
import { fillsLowerLimit, hasLimit } from './paged-statement.ts';
import { parseRow, runQuery, type Reading, type Row } from './rows.ts';

/** The limit that `run` gets in an export. It is no round number, so that a constant in a statement is not taken for it. */
const BATCH_ROWS = 997;
/** A list that no cursor can serve is read in pages of this size. Rows that tie do no harm within one page. */
const LARGE_PAGE_ROWS = 50_000;
const CURE = 'end its statement with "limit … offset …", and pass both values unchanged';

/**
 * Reads each row of a list once, in batches that may be empty.
 * @throws TypeError if a row may have been lost
 */
export async function* readAllRows(transaction: TableTransaction, reading: Reading): AsyncGenerator<Row[], void> {
  const readPage = async (previous?: CursorPage) => {
    const call = new CursorPage(BATCH_ROWS, previous);
    return { call, ...(await runQuery(transaction, reading, call.page, call.through)) };
  };
  const first = await readPage();
  if (!first.isPaged) return yield* inBatches(reading, first.rows);
  // Only the second page shows whether `run` asks for the same list each time, so no row is given out before it.
  let page = first.call.isFromCursors && first.call.hasMore ? await readPage(first.call) : first;
  if (!page.call.isFromCursors) return yield* readByOffsets(transaction, reading);
  if (page !== first) yield* inBatches(reading, first.rows);
  while (page.call.isFromCursors) {
    yield page.rows.map((row) => parseRow(reading.query, row));
    if (!page.call.hasMore) return;
    page = await readPage(page.call);
  }
  throw new TypeError(`the query ${reading.query.name} has changed its statement during an export`);
}

/** The length of the list is fixed in a snapshot. So if ties cost a row, another row comes on two pages, which shows. */
async function* readByOffsets(transaction: TableTransaction, reading: Reading): AsyncGenerator<Row[], void> {
  const pageOf = new Map<string, number>();
  for (let offset = 0; ;) {
    const { rows, next } = await readLargePage(transaction, reading, offset);
    if (rows.length === 0) return checkEnd(transaction, reading, offset);
    for (const batch of inBatches(reading, rows)) {
      const digests = batch.map((row) => hash('sha256', JSON.stringify(row), 'binary'));
      if (digests.some((digest) => (pageOf.get(digest) ?? offset) !== offset))
        throw new TypeError(`the query ${reading.query.name} has one row on two pages of an export: ${CURE}`);
      for (const digest of digests) pageOf.set(digest, offset);
      yield batch;
    }
    offset = next;
  }
}

/** An empty page need not be the end, since `run` may have dropped all its rows. So this asks for all that follows. */
async function checkEnd(transaction: TableTransaction, reading: Reading, offset: number): Promise<void> {
  const page = { limit: 1_000_000_000, offset };
  let isCutShort = false;
  const { rows } = await runQuery(transaction, reading, page, (connection) => ({
    async query(statement) {
      const result = await connection.query<never>(statement);
      isCutShort ||= typeof statement !== 'string' && fillsLowerLimit(statement, page, result.rows.length);
      return result;
    },
  }));
  if (rows.length > 0 || isCutShort)
    throw new TypeError(`the query ${reading.query.name} has an empty page before the end of an export: ${CURE}`);
}

/** A short page need not be the last: `run` may have dropped some rows of the page, or else lowered its limit. */
async function readLargePage(transaction: TableTransaction, reading: Reading, offset: number) {
  const page = { limit: LARGE_PAGE_ROWS, offset };
  let isLimitKept = false;
  const { rows } = await runQuery(transaction, reading, page, (connection) => ({
    query(statement) {
      isLimitKept ||= typeof statement !== 'string' && hasLimit(statement, page);
      return connection.query(statement);
    },
  }));
  return { rows, next: offset + (isLimitKept ? page.limit : rows.length) };
}

function* inBatches({ query }: Reading, rows: unknown[]): Generator<Row[], void> {
  for (let at = 0; at < rows.length; at += BATCH_ROWS)
    yield rows.slice(at, at + BATCH_ROWS).map((row) => parseRow(query, row));
}
