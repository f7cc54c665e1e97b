import { isObject, type Json } from '../json.ts';
import type { Schema } from './describe.ts';

/** Returns the schema that a `$ref` of a document points at, with the keywords that stand beside the reference. */
export function resolve(schema: Schema | boolean, document: Schema): Schema {
  if (typeof schema === 'boolean') return schema ? {} : { not: {} };
  const { $ref: reference, ...siblings } = schema;
  if (typeof reference !== 'string') return schema;
  const target = followReference(document, reference) as Schema;
  const code = [...(target['x-code'] ?? []), ...(siblings['x-code'] ?? [])];
  return resolve({ ...target, ...siblings, ...(code.length > 0 && { 'x-code': code }) }, document);
}

/**
 * Resolves a `$ref` within a document.
 * @throws Error if it points at nothing.
 */
export function followReference(document: Json, reference: string): Schema {
  const steps = reference.split('/').slice(1);
  const target = steps.reduce<Json | undefined>(
    (at, step) => (isObject(at) ? at[step.replaceAll('~1', '/').replaceAll('~0', '~')] : undefined),
    document,
  );
  if (!reference.startsWith('#') || !isObject(target)) throw new Error(`${reference} points at nothing.`);
  return target;
}

/**
 * Splits a schema into its alternatives, one level deep: the members of a union, one schema for each type, or one for each
 * value. A schema that allows nothing has none.
 * @returns undefined if the schema is a single alternative.
 */
export function variantsOf(schema: Schema): Schema[] | undefined {
  const { anyOf = schema.oneOf, enum: values, type, not } = schema;
  if (isObject(not) && Object.keys(not).length === 0) return [];
  if (anyOf) return anyOf;
  if (Array.isArray(values)) return values.map((value) => ({ const: value }));
  if ('const' in schema) return undefined;
  if (Array.isArray(type)) return type.map((each) => ({ ...schema, type: each }));
  if (type === 'boolean') return [{ const: true }, { const: false }];
  return type === 'null' ? [{ const: null }] : undefined;
}

/** Returns the JSON type of a single alternative; `any` if it allows every value. An integer is a number. */
export function typeOf(schema: Schema): string {
  if ('const' in schema) return schema.const === null ? 'null' : typeof schema.const;
  return schema.type === 'integer' ? 'number' : String(schema.type ?? 'any');
}
