import { PAGE_BYTES } from '../bytes/page.ts';

interface PageEnd {
  /** A query for the candidates, in the order of `key`. */
  rows: string;
  /** The column by which the rows ascend. */
  key: string;
  /** An expression for the bytes of one row. */
  size: string;
  bytes?: string | number;
}

/**
 * Builds the expression for the key of the row that brings a page to its bytes; null if all rows take less. PostgreSQL
 * stops at that row, so it does not unpack the large values behind it only to measure them.
 */
export function pageEnd({ rows, key, size, bytes = PAGE_BYTES }: PageEnd): string {
  return `(
    select ${key} from (
      select ${key}, sum(${size}) over (order by ${key} rows unbounded preceding) as total from (${rows}) as candidates
    ) as measured where total >= ${bytes} limit 1)`;
}
