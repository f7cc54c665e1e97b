import { flag, listNames, quote, shellWord } from '../../../spreadsheets/quote.ts';
import { UserError } from '../../../terminal.ts';
import type { ReadingOptions } from '../options.ts';
import type { Field } from '../route/fields.ts';

/** A column of a table, and the field that it fills. */
export interface Column {
  place: number;
  field: Field;
}

/** Reduces a name to its letters and digits, so that `Room ID`, `room_id` and `roomId` are the same. */
const simplify = (name: string) =>
  name
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}]/gu, '') || name;
const namesOf = (fields: Field[]) => fields.map(({ name }) => name).join(', ') || 'no fields';

/** @throws UserError if an option names a field that the route does not have */
export function fieldNamed(fields: Field[], name: string): Field {
  const field = fields.find((each) => each.name === name);
  if (!field) throw new UserError(`the route has no field ${quote(name)}; it takes ${namesOf(fields)}`);
  return field;
}

/** Finds the fields that a column fills: by `--column`, by their whole name, or by the last part of their name. */
export function fieldsOfColumn(name: string, fields: Field[], { column = [] }: ReadingOptions): Field[] {
  const simple = simplify(name);
  const chosen = column.filter(([, heading]) => simplify(heading) === simple);
  if (chosen.length > 0) return chosen.map(([field]) => fieldNamed(fields, field));
  const free = fields.filter((field) => !column.some(([each]) => each === field.name));
  // A 12 in a column `Amount` rarely means 12 cents, so minor units are taken only under their exact name.
  const loose = free.filter(({ kind }) => kind !== 'minor-units');
  const matches = [
    free.filter((field) => field.name === name),
    loose.filter((field) => simplify(field.name) === simple),
    loose.filter((field) => simplify(field.path.at(-1) ?? '') === simple),
  ];
  return matches.find((found) => found.length === 1) ?? [];
}

/** @throws UserError unless each named column fills a field or is ignored, and each required field has a value */
export function matchColumns(names: string[], fields: Field[], options: ReadingOptions): Column[] {
  const { ignore = [], column = [], set = [] } = options;
  const absent = column.find(([, heading]) => !names.map(simplify).includes(simplify(heading)));
  if (absent) throw new UserError(`the file has no column ${quote(absent[1])}; it has ${listNames(names)}`);
  const ignored = new Set(['', ...ignore.map(simplify)]);
  const read = names.flatMap((name, place) =>
    ignored.has(simplify(name)) ? [] : { name, place, fills: fieldsOfColumn(name, fields, options) },
  );
  const unknown = read.filter(({ fills }) => fills.length === 0).map(({ name }) => name);
  if (unknown[0] !== undefined)
    throw new UserError(
      `no field of the route fits the column ${listNames(unknown)}; give ${flag('--column', 'FIELD', unknown[0])} or ${unknown.map((name) => `--ignore ${shellWord(name)}`).join(' ')}. The route takes ${namesOf(fields)}`,
    );
  const columns = read.flatMap(({ place, fills }) => fills.map((field) => ({ place, field })));
  const given = columns.map(({ field }) => field.name);
  checkDistinct(columns);
  checkComplete(fields, [...given, ...set.map(([name]) => name)]);
  return columns;
}

function checkDistinct(columns: Column[]): void {
  const covers = (outer: Field, { name }: Field) =>
    `${name}.`.startsWith(`${outer.name}.`) && !(outer.kind === 'money' && name === `${outer.name}.currency`);
  for (const one of columns) {
    const other = columns.find((each) => each !== one && covers(one.field, each.field));
    if (other)
      throw new UserError(
        `columns ${one.place + 1} and ${other.place + 1} both fill ${other.field.name}; remove one of them`,
      );
  }
}

function checkComplete(fields: Field[], given: string[]): void {
  const isGiven = ({ name }: Field) => given.some((each) => `${each}.`.startsWith(`${name}.`));
  const missing = fields.filter((field) => field.required && field.path.length === 1 && !isGiven(field));
  if (missing.length > 0)
    throw new UserError(
      `the file has no column for ${namesOf(missing)}; give --column FIELD=NAME or --set FIELD=VALUE`,
    );
}
