import { canonicalJson } from '@tradewind/chassis/http/idempotency.ts';
import type { ImportRoute } from '../route/route.ts';
import type { RequestRow, Row, RowProblem } from '../rows/row.ts';
import { toRowId } from './history.ts';
import type { Journal } from './journal.ts';

export interface RowIdentity {
  line: number;
  id: string;
  /** The digest of the aggregate that the row changes; undefined if the row gets a generated id. */
  subject: string | undefined;
}

export type IdentifiedRow = RequestRow & RowIdentity;
export type IdentifiedRows = AsyncIterable<IdentifiedRow | RowProblem>;
type Addressing = Pick<ImportRoute, 'idField' | 'impliesId' | 'template' | 'filled'>;

/**
 * Gives each row an id that follows from its request, so that neither its place in the file nor its spelling matters.
 * Identical rows are numbered, and each of them takes effect.
 */
export async function* identifyRows(
  rows: AsyncIterable<Row>,
  journal: Journal,
  route: Addressing,
  customer?: string,
): IdentifiedRows {
  const counts = new Map<string, number>();
  const identify = (row: RequestRow) => {
    const digest = journal.digest(`${row.path}\n${canonicalJson(row.body)}`);
    const count = counts.get(digest) ?? 0;
    counts.set(digest, count + 1);
    const subject = subjectOf(row, route, customer);
    return { id: toRowId(digest, count), subject: subject && journal.digest(subject) };
  };
  for await (const row of rows) yield 'reason' in row ? row : { ...row, ...identify(row) };
}

/** Names the thing that a row changes: by the route's id field, or else by the parameters of its path. */
function subjectOf({ values, path }: RequestRow, route: Addressing, customer = ''): string | undefined {
  const { idField, impliesId, template, filled } = route;
  if (idField === undefined) return template.includes('{') ? path : undefined;
  const id = filled[idField] ?? values[idField] ?? (impliesId ? customer : undefined);
  return id === undefined ? undefined : `id ${typeof id === 'string' ? id : canonicalJson(id)}`;
}
