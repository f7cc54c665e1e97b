import { DatabaseSync } from 'node:sqlite';
import { OF_ORDER, type Fields, type RawRow } from '../columns/fields.ts';
import { problem } from '../problem.ts';

/** The second table of an import, with the data of each order, stored in a temporary file. */
export class OrderTable {
  readonly #database = new DatabaseSync('');
  readonly #find;

  constructor() {
    this.#database.exec('CREATE TABLE orders (id TEXT PRIMARY KEY, fields TEXT) WITHOUT ROWID');
    this.#find = this.#database.prepare('SELECT fields FROM orders WHERE id = ?');
  }

  async fill(rows: AsyncIterable<RawRow>): Promise<void> {
    const add = this.#database.prepare('INSERT OR IGNORE INTO orders VALUES (?, ?)');
    this.#database.exec('BEGIN');
    for await (const { fields, cells } of rows)
      add.run(fields.orderId, JSON.stringify([...OF_ORDER.map((column) => fields[column]), ...cells]));
    this.#database.exec('COMMIT');
  }

  /** Joins each row with its order's data, and appends the table's cells to the row's own. */
  async *join(rows: AsyncIterable<RawRow>): AsyncGenerator<RawRow> {
    for await (const row of rows) {
      const { orderId } = row.fields;
      const found = this.#find.get(orderId)?.fields;
      const said = typeof found === 'string' ? (JSON.parse(found) as string[]) : [];
      const filled = OF_ORDER.map((column, at) => [column, row.fields[column] || (said[at] ?? '')]);
      const fields = { ...row.fields, ...(Object.fromEntries(filled) as Partial<Fields>) };
      const isKnown = found !== undefined || orderId === '' || row.error !== undefined;
      const cells = [...row.cells, ...said.slice(OF_ORDER.length)];
      yield {
        ...row,
        fields,
        cells,
        ...(!isKnown && { error: problem('order <> is not in the table of orders', orderId) }),
      };
    }
  }

  close(): void {
    this.#database.close();
  }
}
