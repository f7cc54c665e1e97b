import { z } from 'zod';
import { isObject, type Json } from '../json.ts';
import type { Schema } from './describe.ts';
import { resolve, typeOf, variantsOf } from './variants.ts';

/** A way in which a stored value does not have the type that code expects. `field` is a path such as `lines[].price`. */
export interface Lack {
  field: string;
  /** `missing`: a required field is absent. `type`: it has another JSON type. `value`: no enum or literal allows it. */
  kind: 'missing' | 'type' | 'value';
}

/**
 * Makes a function that compares stored values with the type of a schema. Limits, patterns and refinements do not count,
 * since nothing applies them to what is stored.
 * @param io `input` lets a field with a default be absent.
 */
export function lackFinder(schema: z.ZodType, io: 'input' | 'output'): (value: unknown) => Lack | undefined {
  const document = z.toJSONSchema(schema, { io, unrepresentable: 'any' }) as Schema;
  return (value) => findLack(document, document, value as Json, '');
}

/** Describes a lack, to follow a subject in the plural. */
export function describeLack({ field, kind }: Lack): string {
  if (kind === 'missing') return `lack the field ${field}`;
  return `have ${kind === 'type' ? 'another type' : 'a value that is no longer allowed'}${field ? ` in ${field}` : ''}`;
}

function findLack(document: Schema, node: Schema | boolean, value: Json | undefined, field: string): Lack | undefined {
  const schema = resolve(node, document);
  const variants = variantsOf(schema);
  if (variants) {
    const lacks = variants.map((each) => findLack(document, each, value, field));
    return lacks.includes(undefined) ? undefined : (lacks.find((each) => each?.kind === 'missing') ?? lacks[0]);
  }
  const type = typeOf(schema);
  if (type === 'any') return undefined;
  if (value === undefined) return { field, kind: 'missing' };
  if (type !== typeOfValue(value)) return { field, kind: 'type' };
  if ('const' in schema) return schema.const === value ? undefined : { field, kind: 'value' };
  return membersOf(schema, value, field)
    .map((member) => findLack(document, ...member))
    .find((lack) => lack !== undefined);
}

/** Lists the items of a list or the fields of an object, each with its schema and its path. */
function membersOf(schema: Schema, value: Json, field: string): [Schema | boolean, Json | undefined, string][] {
  const { properties = {}, required = [], prefixItems = [], items = true } = schema;
  if (Array.isArray(value)) return value.map((item, at) => [prefixItems[at] ?? items, item, `${field}[]`]);
  if (!isObject(value)) return [];
  return Object.entries(properties)
    .filter(([name]) => required.includes(name) || Object.hasOwn(value, name))
    .map(([name, each]) => [
      each,
      Object.hasOwn(value, name) ? value[name] : undefined,
      field ? `${field}.${name}` : name,
    ]);
}

function typeOfValue(value: Json): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}
