import { DatabaseSync } from 'node:sqlite';
import type { OrderRow } from './identify-rows.ts';

/**
 * Sorts a file's rows so that those of each order are adjacent, and orders are in order of time. It uses a temporary
 * file instead of memory.
 * @param timeOf gives an order's time from one of its rows; an order without a time comes first
 */
export async function* arrangeRows(
  rows: AsyncIterable<OrderRow>,
  timeOf: (row: OrderRow) => number | undefined,
  stop: AbortSignal,
): AsyncGenerator<OrderRow> {
  const database = new DatabaseSync('');
  try {
    database.exec(`
      CREATE TABLE orders (id TEXT PRIMARY KEY, placed REAL, line INTEGER) WITHOUT ROWID;
      CREATE TABLE rows (id TEXT, place INTEGER, row TEXT, PRIMARY KEY (id, place)) WITHOUT ROWID;
      BEGIN`);
    const addOrder = database.prepare(
      'INSERT INTO orders VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET placed = coalesce(placed, excluded.placed)',
    );
    const addRow = database.prepare('INSERT INTO rows VALUES (?, ?, ?)');
    let [bytes, count] = [0, 0];
    for await (const row of rows) {
      if (stop.aborted) return;
      addOrder.run(row.order, timeOf(row) ?? null, row.line);
      addRow.run(row.order, count, JSON.stringify({ ...row, cells: [] }));
      [bytes, count] = [row.bytes, count + 1];
    }
    database.exec('COMMIT');
    const find = database.prepare('SELECT row FROM rows WHERE id = ? ORDER BY place');
    let done = 0;
    for (const { id } of database.prepare('SELECT id FROM orders ORDER BY placed, line').iterate())
      for (const { row } of find.iterate(id ?? '')) {
        done += 1;
        yield { ...(JSON.parse(String(row)) as OrderRow), bytes: Math.round((bytes * done) / count) };
      }
  } finally {
    database.close();
  }
}
