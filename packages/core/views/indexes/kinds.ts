import { asRecord } from '@tradewind/messages/as-record.ts';
import { z } from 'zod';

/** What a field of a row holds besides null. `texts` is a list of texts, and `json` is anything else. */
export type Kind = 'integer' | 'number' | 'text' | 'instant' | 'date' | 'boolean' | 'texts' | 'json';

/** A field of a row, with its kind. */
export interface Column {
  field: string;
  kind: Kind;
}

type Schema = z.core.JSONSchema.JSONSchema;

const KINDS_OF_FORMATS: Record<string, Kind> = { 'date-time': 'instant', date: 'date' };

/** Reads the kinds of fields from the schema of a row. */
export function columnsOf(row: z.ZodObject, fields: readonly string[]): Column[] {
  return fields.map((field) => {
    const root = z.toJSONSchema(row.shape[field] as z.ZodType);
    return { field, kind: kindOf(root, root.$defs ?? {}) };
  });
}

function kindOf(schema: Schema, definitions: Record<string, Schema>): Kind {
  const [only = 'json', other] = new Set(
    alternativesOf(schema, definitions).map((each) => plainKindOf(each, definitions)),
  );
  return other === undefined ? only : 'json';
}

function plainKindOf({ type, format = '', items }: Schema, definitions: Record<string, Schema>): Kind {
  if (type === 'string') return KINDS_OF_FORMATS[format] ?? 'text';
  if (type === 'integer' || type === 'number' || type === 'boolean') return type;
  const listed = type === 'array' ? alternativesOf(asRecord(items) as Schema, definitions) : [];
  return listed.length > 0 && listed.every((each) => each.type === 'string') ? 'texts' : 'json';
}

/** Lists the members of a union, without null. */
function alternativesOf(schema: Schema, definitions: Record<string, Schema>): Schema[] {
  const { $ref, anyOf, type } = schema;
  if ($ref !== undefined) return alternativesOf(definitions[$ref.replace('#/$defs/', '')] ?? {}, definitions);
  if (anyOf) return anyOf.flatMap((each) => alternativesOf(each, definitions));
  return [type].flat().flatMap((each) => (each === 'null' ? [] : [{ ...schema, ...(each && { type: each }) }]));
}

/** Returns the schema of a field's values, without what makes the field optional. */
export function unwrapped(field: unknown): unknown {
  const isWrapper = field instanceof z.ZodOptional || field instanceof z.ZodNullable || field instanceof z.ZodDefault;
  return isWrapper ? unwrapped(field.unwrap()) : field;
}
