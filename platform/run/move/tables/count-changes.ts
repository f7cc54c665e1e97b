import type { Session } from '../session.ts';
import type { Table } from './catalog.ts';

export interface RowCounts {
  total: number;
  /** The number of rows that meet the condition. */
  changed: number;
}

/** Counts the rows of tables in one statement, and those that meet an SQL condition. The result is in the same order. */
export async function countChanges(
  session: Session,
  tables: { table: Table; condition: string }[],
): Promise<RowCounts[]> {
  if (tables.length === 0) return [];
  const counts = tables.map(
    ({ table, condition }, at) => `
      select ${at} as at, count(*)::float8 as total, (count(*) filter (where ${condition}))::float8 as changed
      from only ${table.sql}`,
  );
  return session.rows<RowCounts>(`select total, changed from (${counts.join(' union all ')}) counts order by at`);
}
