import { canonicalJson } from '@tradewind/chassis/http/idempotency.ts';
import type { RequestRow, Row, RowProblem } from '../rows/row.ts';
import type { Journal } from './journal.ts';

export type IdentifiedRow = RequestRow & { id: string };
export type IdentifiedRows = AsyncIterable<IdentifiedRow | RowProblem>;

/**
 * Gives each row an id that follows from its request, so that neither its place in the file nor its spelling matters.
 * Identical rows are numbered, and each of them takes effect.
 */
export async function* identifyRows(rows: AsyncIterable<Row>, journal: Journal): IdentifiedRows {
  const counts = new Map<string, number>();
  const identify = ({ path, body }: RequestRow) => {
    const digest = journal.digest(`${path}\n${canonicalJson(body)}`);
    const count = counts.get(digest) ?? 0;
    counts.set(digest, count + 1);
    return count === 0 ? digest : `${digest}.${count}`;
  };
  for await (const row of rows) yield 'reason' in row ? row : { ...row, id: identify(row) };
}
