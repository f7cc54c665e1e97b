import { asRecord } from '@tradewind/messages/as-record.ts';
import type { CsvRecord } from '../../../spreadsheets/file/csv-records.ts';
import type { Source } from '../../../spreadsheets/file/source.ts';
import { readTable, type Table } from '../../../spreadsheets/file/table.ts';
import { quote } from '../../../spreadsheets/quote.ts';
import type { ReadingOptions } from '../options.ts';
import type { Field } from '../route/fields.ts';
import type { ImportRoute } from '../route/route.ts';
import { readCell, type Cell } from './cells.ts';
import { fieldsOfColumn, matchColumns, type Column } from './columns.ts';
import { readConstants } from './constants.ts';
import { readExportedEmpty, textAt } from './exported.ts';
import { Notation } from './notation.ts';
import { fillIn, toRow, UnreadableRow, type RowFile, type Values } from './row.ts';

type ReadableColumn = Column & Pick<Cell, 'way' | 'zone'>;

/** Matches the columns of a table to a route's fields, and learns how each is written. @throws UserError */
export async function readTableRows(
  file: string,
  source: Source,
  route: ImportRoute,
  options: ReadingOptions,
): Promise<RowFile> {
  const constants = readConstants(route.fields, options);
  const score = (names: string[]) => names.flatMap((name) => fieldsOfColumn(name, route.fields, options)).length;
  const table = await readTable(file, source, score, { mayBeExport: true });
  const { columns, count } = await learnNotations(table, matchColumns(table.names, route.fields, options), options);
  const read = (record: CsvRecord) => {
    const fault = findFault(record, table.names);
    if (fault !== undefined) throw new UnreadableRow(fault);
    return readValues(record, columns, constants, route);
  };
  return {
    count,
    async *read() {
      for await (const record of table.rows()) yield toRow(route, record.line, () => read(record));
    },
  };
}

async function learnNotations(table: Table, columns: Column[], options: ReadingOptions) {
  const learning = columns.map((column) => ({ ...column, notation: new Notation(column.field, options) }));
  let count = 0;
  for await (const record of table.rows()) {
    count += 1;
    if (findFault(record, table.names) !== undefined) continue;
    for (const { place, notation } of learning) {
      const text = textAt(record, place);
      notation.add(text, record.line);
      if (text !== '' && record.quoted?.[place] === false) notation.addExported();
    }
  }
  const all = learning.map(({ notation }) => notation);
  const readable = learning.map(({ notation, ...column }) => ({
    ...column,
    way: notation.decide(all),
    zone: options.zone,
  }));
  return { columns: readable, count };
}

/** Says why the cells of a record may be in the wrong columns. A first column without a name only numbers the rows. */
function findFault({ error, fields }: CsvRecord, names: string[]): string | undefined {
  if (error !== undefined) return error;
  const width = names.findLastIndex((name) => name !== '') + 1;
  if (fields.length < width) return `the row has only ${fields.length} of ${width} cells`;
  const stray = fields.find((text, place) => place > 0 && text !== '' && !names[place]);
  return stray && `${quote(stray)} is in a column without a name; a cell with the separator in it needs quotes`;
}

function readValues(
  record: CsvRecord,
  columns: ReadableColumn[],
  constants: Map<Field, unknown>,
  route: ImportRoute,
): Values {
  const cells = columns.map(({ place, field, way, zone }) => ({
    field,
    way,
    zone,
    text: textAt(record, place),
    isQuoted: record.quoted?.[place],
  }));
  const { filled = [], empty = [] } = Object.groupBy(cells, ({ text }) => (text.trim() === '' ? 'empty' : 'filled'));
  const { amounts = [], others = [] } = Object.groupBy(filled, ({ field }) =>
    field.kind === 'money' ? 'amounts' : 'others',
  );
  const values: Values = {};
  for (const cell of others) fillIn(values, cell.field.path, readCell(cell));
  for (const [{ path }, value] of constants) fillIn(values, path, structuredClone(value));
  // Money is read last, since its currency may come from another column or from `--set`.
  for (const cell of amounts) {
    fillIn(values, cell.field.path, {});
    const money = asRecord(valueAt(values, cell.field.path));
    Object.assign(money, readCell({ ...cell, currency: money['currency']?.toString().toUpperCase() }));
  }
  for (const cell of empty) settleEmpty(values, cell, route);
  return values;
}

/** Leaves the field of an empty cell out, unless the cell stands for null or for an empty text. */
function settleEmpty(values: Values, cell: Cell, { idField }: ImportRoute): void {
  const { name, path, kind } = cell.field;
  const [around, key] = [asRecord(valueAt(values, path.slice(0, -1))), String(path.at(-1))];
  // A currency alone is no amount of money.
  if (kind === 'money' && valueAt(around, [key, 'amount']) === undefined) Reflect.deleteProperty(around, key);
  if (Object.hasOwn(around, key)) return;
  if (name === idField) throw new UnreadableRow(`${name}: the id is empty`);
  const value = [readExportedEmpty(cell), emptyValueOf(cell.field)].find((each) => each !== undefined);
  if (value !== undefined) around[key] = value;
}

function emptyValueOf({ required, nullable, kind }: Field): null | string | undefined {
  if (required && nullable) return null;
  return required && kind === 'text' ? '' : undefined;
}

function valueAt(values: Values, path: string[]): unknown {
  return path.reduce<unknown>((object, key) => asRecord(object)[key], values);
}
