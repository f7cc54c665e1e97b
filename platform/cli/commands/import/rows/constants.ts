import { UserError } from '../../../terminal.ts';
import type { ReadingOptions } from '../options.ts';
import type { Field } from '../route/fields.ts';
import { readCell } from './cells.ts';
import { fieldNamed } from './columns.ts';
import { Notation } from './notation.ts';
import { UnreadableRow } from './row.ts';

/** Reads the values of `--set` as cells. @throws UserError */
export function readConstants(fields: Field[], options: ReadingOptions): Map<Field, unknown> {
  const texts = new Map(options.set);
  const read = ([name, text]: [string, string]): [Field, unknown] => {
    const field = fieldNamed(fields, name);
    const notation = new Notation(field, options);
    notation.add(text, 0);
    const currency = texts.get(`${name}.currency`);
    return [field, readCell({ field, text, way: notation.decide(), zone: options.zone, currency })];
  };
  try {
    return new Map([...texts].map(read));
  } catch (error) {
    throw error instanceof UnreadableRow ? new UserError(`--set ${error.message}`) : error;
  }
}
