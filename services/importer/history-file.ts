import { UserError } from '@tradewind/cli/index.ts';
import type { Encoding } from '@tradewind/cli/spreadsheets/file/encoding.ts';
import { openTable, type Table } from '@tradewind/cli/spreadsheets/file/table.ts';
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
import { createRowFilter, type RowChoice } from './rows/choose-rows.ts';
import { identifyRows, idsFromColumn, idsFromContent, type OrderRow } from './rows/identify-rows.ts';
import { OrderTable } from './rows/order-table.ts';

/** The options that say how a file's columns and rows are found. */
export interface HistoryFileOptions extends RowChoice {
  /** The shop software that exported the file. Default: detected from the columns. */
  from?: ShopName;
  column?: OwnColumns;
  /** Values for columns that the file lacks or leaves blank. */
  set?: Partial<Fields>;
  /** Treats each row as an order of its own, whatever ids the file has. */
  rowIsOrder?: true;
  /** The file's character encoding. Default: detected from its content. */
  encoding?: Encoding;
  /** Gets a line for the user if the encoding is only assumed. */
  warn?: (line: string) => void;
  /** The sheet to read from a workbook that has several. */
  sheet?: string;
  /** A second file with the data of whole orders, if the first has only their lines. */
  orders?: string;
  ordersSheet?: string;
  /** The columns that the file may lack. */
  optional?: Column[];
}

/** An open file of past orders, with its columns identified. */
export interface HistoryFile {
  bytes: number;
  /** The shop software that exported the file. */
  from: ShopName;
  shop: Shop;
  /** The file's names for the columns that are read. */
  names: Partial<Record<Column, string[]>>;
  /** The columns that the user has named, or has said are not to be read. */
  own: OwnColumns;
  /** The columns that are not read, each with its position in a row. */
  unread: { name: string; place: number }[];
  constants: Partial<Fields>;
  /** Streams the file's rows, from the first each time. */
  rows(): AsyncIterable<OrderRow>;
  close(): Promise<void>;
}

/**
 * Opens a file of orders and finds its columns.
 * @throws UserError if it cannot be read, lacks a column or has one twice.
 */
export async function openHistoryFile(file: string, options: HistoryFileOptions = {}): Promise<HistoryFile> {
  const { column: own = {}, encoding, sheet, warn } = options;
  const form = { encoding, sheet, warn, sheetFlag: '--sheet' };
  const table = await openTable(file, (names) => countColumns(names, own), form);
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

/** The second file of an import, with one row for each order, which is joined to the file of order lines. */
interface Orders {
  table: OrderTable;
  names: string[];
  columns: Columns;
}

/**
 * Joins a table of order lines with its table of orders.
 * @throws UserError if rows are selected by a column that neither has
 */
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
  createFilter(); // Creating the filter now refuses an unknown column before any row is read.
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
  const form = {
    encoding: options.encoding,
    warn: options.warn,
    sheet: options.ordersSheet,
    sheetFlag: '--orders-sheet',
  };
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
