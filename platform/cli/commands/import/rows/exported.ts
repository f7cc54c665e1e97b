import { unguardFormulas } from '@tradewind/core/tables/query/formula-guard.ts';
import { parseExactJson } from '@tradewind/messages/large-integers.ts';
import type { CsvRecord } from '../../../spreadsheets/file/csv-records.ts';
import type { Field, Schema } from '../route/fields.ts';

export interface WrittenCell {
  field: Field;
  text: string;
  /** Whether the cell is in quotes; undefined unless its row has the form of an export. */
  isQuoted?: boolean | undefined;
}

/** Matches an apostrophe that closes a quotation, as the second does in `'-' means none`. */
const CLOSING_QUOTE = /[^'\s;]'(?!\p{L})/u;

/** Returns a cell's text without the apostrophes that guard formulas. They are still there after a spreadsheet has saved an export. */
export function textAt({ fields, quoted }: CsvRecord, place: number): string {
  const text = fields[place] ?? '';
  return text.includes("'") && (quoted || !CLOSING_QUOTE.test(text)) ? unguardFormulas(text) : text;
}

/** Returns the value that an export has written into a cell; undefined if the cell is read as that of any other file. */
export function readExportedCell({ field, text, isQuoted }: WrittenCell): unknown {
  if (isQuoted === undefined) return undefined;
  if (field.kind === 'number') return !isQuoted && text.includes('e+') ? Number(text) : undefined;
  if (field.kind !== 'text' || field.schema.enum) return undefined;
  const value = isQuoted ? parseStructure(text) : parseExactJson(text);
  return field.alternatives.some((schema) => hasType(schema, value)) ? value : text;
}

/** An export writes null as nothing, and an empty or blank text in quotes. Returns undefined if the field takes no such value. */
export function readExportedEmpty({ field, text, isQuoted }: WrittenCell): string | null | undefined {
  if (isQuoted === undefined) return undefined;
  if (!isQuoted) return field.nullable || field.alternatives.some(({ type }) => type === undefined) ? null : undefined;
  const takesText = ({ minLength = 0, format, pattern, enum: choices = [text] }: Schema) =>
    minLength <= text.length && format === undefined && matches(text, pattern) && choices.includes(text);
  return field.alternatives.some((schema) => hasType(schema, text) && takesText(schema)) ? text : undefined;
}

/** Returns the object or list whose JSON a text is, or else the text. */
function parseStructure(text: string): unknown {
  try {
    const value: unknown = /^[[{]/.test(text) ? JSON.parse(text) : text;
    return JSON.stringify(value) === text ? value : text;
  } catch {
    return text;
  }
}

function matches(text: string, pattern = ''): boolean {
  try {
    return new RegExp(pattern).test(text);
  } catch {
    // JSON Schema has lost the flags that this pattern needs.
    return false;
  }
}

function hasType({ type }: Schema, value: unknown): boolean {
  if (type === 'integer') return Number.isInteger(value);
  return type === undefined || type === (Array.isArray(value) ? 'array' : typeof value);
}
