import { UserError } from '@tradewind/cli/index.ts';
import {
  countColumns,
  findColumns,
  NEEDED,
  placesOf,
  recognizeShop,
  type ColumnChoice,
  type Columns,
  type OwnColumns,
} from './columns/columns.ts';
import type { Column, Fields, RawRow } from './columns/fields.ts';
import { isExplanation, nameFields } from './columns/name-fields.ts';
import { shops, type Shop, type ShopName } from './columns/shops.ts';
import type { Encoding } from './file/encoding.ts';
import { openTable, type Table } from './file/table.ts';
import { createRowFilter, type RowChoice } from './rows/choose-rows.ts';
import { identifyRows, idsFromColumn, idsFromContent, type OrderRow } from './rows/identify-rows.ts';
import { OrderTable } from './rows/order-table.ts';

/** How the columns and rows of a file are found. */
export interface HistoryFileOptions extends RowChoice {
  /** Default: the one that its columns tell. */
  from?: ShopName;
  column?: OwnColumns;
  /** Values for columns that the file lacks or leaves blank. */
  set?: Partial<Fields>;
  /** Each row is an order of its own, whatever ids the file has. */
  rowIsOrder?: true;
  /** What its text is written in. Default: as it looks. */
  encoding?: Encoding;
  /** Of a workbook that has several. */
  sheet?: string;
  /** A file that says what is true of a whole order, where the other has its lines only. */
  orders?: string;
  ordersSheet?: string;
  /** Columns that it may lack. */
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
  /** The columns that the user has named, or has said are not to be read. */
  own: OwnColumns;
  /** The columns that nothing is taken from, each with its place among the cells of a row. */
  unread: { name: string; place: number }[];
  constants: Partial<Fields>;
  /** Its rows, read as they are asked for; from the first, each time. */
  rows(): AsyncIterable<OrderRow>;
  close(): Promise<void>;
}

/**
 * Opens a file of orders and finds its columns.
 * @throws UserError where it cannot be read, lacks a column or has one twice.
 */
export async function openHistoryFile(file: string, options: HistoryFileOptions = {}): Promise<HistoryFile> {
  const { column: own = {}, encoding, sheet } = options;
  const table = await openTable(file, (names) => countColumns(names, own), { encoding, sheet, sheetFlag: '--sheet' });
  let orders: Orders | undefined;
  const close = () => {
    orders?.table.close();
    return table.close();
  };
  try {
    const from = options.from ?? recognizeShop(table.names);
    const shop: Shop = shops[from];
    const constants = { ...shop.constants, ...options.set };
    if (options.orders !== undefined)
      orders = await readOrders(options.orders, options, { shop, own, needed: ['orderId'], joined: table.names });
    const needed = neededColumns(options, constants).filter((column) => !orders?.columns.names[column]);
    const columns = locateColumns(table, { shop, own, needed, joined: orders?.names ?? [] });
    return { bytes: table.bytes, from, shop, own, constants, close, ...joinTables(table, columns, orders, options) };
  } catch (error) {
    await close();
    throw error;
  }
}

function neededColumns({ optional = [], rowIsOrder }: HistoryFileOptions, constants: Partial<Fields>): Column[] {
  const given = [...optional, ...Object.keys(constants), rowIsOrder && 'orderId', constants.lineTotal && 'unitPrice'];
  return NEEDED.filter((column) => !given.includes(column));
}

/** The table of orders that belongs to a table of their lines. */
interface Orders {
  table: OrderTable;
  names: string[];
  columns: Columns;
}

/** Makes one table of the lines and their orders. @throws UserError where rows are chosen by a column that it lacks */
function joinTables(
  table: Table,
  columns: Columns,
  orders: Orders | undefined,
  options: HistoryFileOptions,
): Pick<HistoryFile, 'names' | 'unread' | 'rows'> {
  const { of } = columns;
  const heading = [...table.names, ...(orders?.names ?? [])];
  const names = { ...orders?.columns.names, ...columns.names };
  const createFilter = () => createRowFilter(options, heading, [...of.productId, ...of.productName, ...of.quantity]);
  createFilter(); // refuses an unknown column before any row is read
  const chosenBy = [...(options.only ?? []), ...(options.except ?? [])].flatMap(([name]) => placesOf(name, heading));
  const read = Object.values(names).flat();
  const createIds = () =>
    options.rowIsOrder ? idsFromContent() : idsFromColumn(of.placedAt.length + of.customerId.length > 0);
  const rows = () => (orders ? orders.table.join(readRows(table, columns)) : readRows(table, columns));
  return {
    names,
    unread: heading
      .map((name, place) => ({ name, place }))
      .filter(({ name, place }) => name !== '' && !read.includes(name) && !chosenBy.includes(place)),
    rows: () => identifyRows(rows(), createIds(), createFilter()),
  };
}

async function readOrders(file: string, options: HistoryFileOptions, choice: ColumnChoice): Promise<Orders> {
  const form = { encoding: options.encoding, sheet: options.ordersSheet, sheetFlag: '--orders-sheet' };
  const source = await openTable(file, (names) => countColumns(names, choice.own), form);
  const table = new OrderTable();
  try {
    const columns = locateColumns(source, choice);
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
