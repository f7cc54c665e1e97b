import { UserError } from '@tradewind/cli/index.ts';
import {
  countColumns,
  findColumns,
  NEEDED,
  recognizeShop,
  type ColumnChoice,
  type Columns,
  type OwnColumns,
} from './columns/columns.ts';
import type { Column, RawRow } from './columns/fields.ts';
import { isExplanation, nameFields } from './columns/name-fields.ts';
import { ANY_SHOP, shops, type Shop, type ShopName } from './columns/shops.ts';
import type { Encoding } from './file/encoding.ts';
import { openTable, type Table } from './file/table.ts';
import { identifyRows, type OrderRow } from './rows/identify-rows.ts';
import { OrderTable } from './rows/order-table.ts';

/** How the columns of a file are found. */
export interface HistoryFileOptions {
  /** Default: the one that its columns tell. */
  from?: ShopName;
  column?: OwnColumns;
  /** What its text is written in. Default: as it looks. */
  encoding?: Encoding;
  /** A file that says what is true of a whole order, where the other has its lines only. */
  orders?: string;
  /** Columns that it may lack, besides what its shop never has. */
  optional?: Column[];
}

/** A file of orders. */
export interface HistoryFile {
  bytes: number;
  /** Whose export it is. */
  from: ShopName;
  shop: Shop;
  /** What it calls the columns that are read. */
  names: Partial<Record<Column, string[]>>;
  /** Its rows, read as they are asked for; from the first, each time. */
  rows(): AsyncIterable<OrderRow>;
  close(): Promise<void>;
}

/**
 * Opens a file of orders and finds its columns.
 * @throws UserError where it cannot be read, lacks a column or has one twice.
 */
export async function openHistoryFile(file: string, options: HistoryFileOptions = {}): Promise<HistoryFile> {
  const { column: own = {}, encoding } = options;
  const table = await openTable(file, (names) => countColumns(names, own), encoding);
  try {
    const from = options.from ?? recognizeShop(table.names);
    const shop: Shop = shops[from];
    const choice = { shop, own, encoding };
    const orders = options.orders === undefined ? undefined : await readOrders(options.orders, choice, table.names);
    const needed = neededColumns(shop, options.optional).filter((column) => !orders?.columns.of[column].length);
    const columns = locateColumns(table, { ...choice, needed, joined: orders?.names ?? [] });
    const read = () => (orders ? orders.table.join(readRows(table, columns)) : readRows(table, columns));
    return {
      bytes: table.bytes,
      from,
      shop,
      names: { ...orders?.columns.names, ...columns.names },
      rows: () => identifyRows(read(), columns.of.placedAt.length + columns.of.customerId.length > 0),
      close: () => {
        orders?.table.close();
        return table.close();
      },
    };
  } catch (error) {
    await table.close();
    throw error;
  }
}

/** The export of a shop may lack the customers: some shops do not tell them. */
function neededColumns(shop: Shop, optional: Column[] = []): Column[] {
  const isKnown = shop !== shops[ANY_SHOP];
  return NEEDED.filter((column) => !optional.includes(column) && !(isKnown && column === 'customerId'));
}

type Choice = Pick<ColumnChoice, 'shop' | 'own'> & { encoding: Encoding | undefined };

/** Reads the table of orders that belongs to one of their lines. */
async function readOrders(
  file: string,
  choice: Choice,
  joined: string[],
): Promise<{ table: OrderTable; names: string[]; columns: Columns }> {
  const source = await openTable(file, (names) => countColumns(names, choice.own), choice.encoding);
  const table = new OrderTable();
  try {
    const columns = locateColumns(source, { ...choice, needed: ['orderId'], joined });
    await table.fill(readRows(source, columns));
    return { table, names: source.names, columns };
  } catch (error) {
    table.close();
    throw error;
  } finally {
    await source.close();
  }
}

function locateColumns({ file, line, names }: Table, choice: ColumnChoice): Columns {
  const columns = findColumns(names, choice);
  if (typeof columns === 'string') throw new UserError(`${file}: line ${line} ${columns}`);
  return columns;
}

async function* readRows(table: Table, columns: Columns): AsyncGenerator<RawRow> {
  let isFirst = true;
  for await (const record of table.rows()) {
    const row = nameFields(record, columns);
    if (row && !(isFirst && isExplanation(row.fields))) yield row;
    isFirst = false;
  }
}
