import { createHash } from 'node:crypto';
import type { FieldValue } from '../definition.ts';

/** Longer names are replaced by their digest, so that they fit into an entry of a PostgreSQL index. */
const MAX_NAME_LENGTH = 200;
/** JSON writes all other characters as they are. */
const MAY_BE_ESCAPED = /[^ -~]|["\\]/;

/** Returns the index term under which rows with this field value are found. A number and its text are the same term. */
export function termOf(field: string, value: FieldValue): string {
  return storableName(`${field}=${value}`);
}

/** Returns a row's index terms. A field that is absent or null has none. */
export function termsOf(fields: Record<string, unknown>, by: readonly string[]): string[] {
  return by.flatMap((field) => {
    const value = fields[field];
    return isFieldValue(value) ? [termOf(field, value)] : [];
  });
}

export function isFieldValue(value: unknown): value is FieldValue {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean';
}

/** Maps any text to a short name without NUL. Different texts give different names. */
export function storableName(text: string): string {
  if (text.length <= MAX_NAME_LENGTH && !MAY_BE_ESCAPED.test(text)) return text;
  const escaped = JSON.stringify(text).slice(1, -1);
  return escaped.length <= MAX_NAME_LENGTH ? escaped : `\\#${createHash('sha256').update(escaped).digest('base64url')}`;
}
