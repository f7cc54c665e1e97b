import type { Workload } from '@tradewind/shop/demo/workload.ts';
import { sql } from '../../../test/harness/database.ts';

export const STOCK_TABLE = `create table stock (product_id text collate "C" primary key, free int, held int) with (fillfactor = 70)`;

/** Fills the table of a peer's inventory. */
export async function registerStock(url: string, { products }: Workload): Promise<void> {
  const fill = `insert into stock select "productId", stock, 0 from json_to_recordset($1) as p("productId" text, stock int)`;
  await sql(url, fill, [JSON.stringify(products)]);
  await sql(url, 'analyze stock');
}

/** Lists the products of which something is still held, although all orders have settled. */
export async function findHeldStock(url: string): Promise<string[]> {
  const rows = await sql<{ product_id: string }>(url, 'select product_id from stock where held <> 0');
  return rows.map(({ product_id: id }) => `${id} is still held`);
}
