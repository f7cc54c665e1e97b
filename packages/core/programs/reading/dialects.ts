import { asRecord } from '@tradewind/messages/as-record.ts';
import { z } from 'zod';

// The serialisers of other languages write some values in their own ways. This file translates those that have only one meaning.

type Schema = z.core.JSONSchema.JSONSchema;

/** Matches a time with an offset. Python may put a blank before the hour, and Java may leave out the seconds or add its zone. */
const TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(:\d\d)?(\.\d+)?(Z|[+-]\d\d:?\d\d)(?:\[.+\])?$/;
/** Matches a decimal in a text, as Pydantic writes it, if a number holds it exactly. */
const DECIMAL = /^-?(?=[\d.]{1,15}0*(E|$))\d+(\.\d+)?(E[+-]\d{1,2})?$/;

const described = new WeakMap<z.ZodType, Schema>();

/** Returns a program's value in the form that a schema takes. The caller validates the result. */
export function fromDialect(schema: z.ZodType, value: unknown): unknown {
  const root = described.get(schema) ?? z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' });
  described.set(schema, root);
  return translate(root, root, value);
}

function translate(root: Schema, given: unknown, value: unknown): unknown {
  const options = optionsOf(root, given);
  if (value === null) return takes(options, 'null') ? null : emptyOf(options);
  if (typeof value === 'string') return translateText(options, value);
  if (Array.isArray(value)) {
    const { items, prefixItems } = options.find(({ type }) => type === 'array') ?? {};
    return value.map((each, at) => translate(root, prefixItems?.[at] ?? items, each));
  }
  if (typeof value !== 'object') return value;
  const objects = options
    .filter(({ type }) => type === 'object')
    .map((schema) => ({ schema, fields: translateFields(root, schema, asRecord(value)) }));
  return (objects.find(({ schema, fields }) => isVariant(schema, fields)) ?? objects[0])?.fields ?? value;
}

/** Go and .NET capitalise the names of fields, and most serialisers write null for a field that is not set. */
function translateFields(
  root: Schema,
  { properties = {}, required = [], additionalProperties }: Schema,
  written: Record<string, unknown>,
): Record<string, unknown> {
  const missing = Object.keys(properties).filter((name) => !Object.hasOwn(written, name));
  const isNullable = (name: string) => takes(optionsOf(root, properties[name]), 'null');
  const fields = Object.entries(written).flatMap(([spelled, value]) => {
    const name = Object.hasOwn(properties, spelled)
      ? spelled
      : missing.find((each) => lettersOf(each) === lettersOf(spelled));
    if (name === undefined) return [[spelled, translate(root, additionalProperties, value)]];
    const isUnset = value === null && !required.includes(name) && !isNullable(name);
    return isUnset ? [] : [[name, translate(root, properties[name], value)]];
  });
  // Gson leaves out a field that is null.
  const nulls = missing.filter((name) => required.includes(name) && isNullable(name)).map((name) => [name, null]);
  return Object.fromEntries([...nulls, ...fields]) as Record<string, unknown>;
}

function translateText(options: Schema[], text: string): unknown {
  if (!takes(options, 'string'))
    return DECIMAL.test(text) && (takes(options, 'number') || takes(options, 'integer')) ? Number(text) : text;
  const pattern = options.find(({ format }) => format === 'date-time')?.pattern;
  return (pattern && [text, ...inUtc(text)].find((each) => new RegExp(pattern).test(each))) || text;
}

/** Returns a time in UTC with all its decimals, with three, and with none. A time without an offset has no such form. */
function inUtc(text: string): string[] {
  const [, day = '', minute, second = ':00', decimals = '', offset] = TIME.exec(text) ?? [];
  const time = Date.parse(`${day}T${minute}${second}${offset}`);
  if (Number.isNaN(time) || !z.iso.date().safeParse(day).success) return [];
  return [decimals, `${decimals || '.'}000`.slice(0, 4), ''].map(
    (each) => `${new Date(time).toISOString().slice(0, 19)}${each}Z`,
  );
}

/** Go writes null for an empty slice or map. */
function emptyOf(options: Schema[]): unknown {
  if (takes(options, 'array')) return [];
  return options.some(({ type, properties }) => type === 'object' && !properties) ? {} : null;
}

function isVariant({ properties = {}, required = [] }: Schema, fields: Record<string, unknown>): boolean {
  return required.every(
    (name) => name in fields && [undefined, fields[name]].includes(asRecord(properties[name])['const']),
  );
}

function optionsOf(root: Schema, given: unknown): Schema[] {
  const schema: Schema = asRecord(given);
  const { $ref, anyOf = schema.oneOf } = schema;
  if ($ref) return optionsOf(root, $ref === '#' ? root : root.$defs?.[$ref.replace('#/$defs/', '')]);
  return anyOf ? anyOf.flatMap((each) => optionsOf(root, each)) : [schema];
}

function takes(options: Schema[], wanted: string): boolean {
  return options.some(({ type = wanted }) => [type].flat().includes(wanted));
}

function lettersOf(name: string): string {
  return name.replaceAll('_', '').toLowerCase();
}

/** Like `fromDialect`, but a value stays as it is if only then it fits. One that fits may still have optional fields under other names. */
export function fitTo(schema: z.ZodType | undefined, value: unknown): unknown {
  if (!schema) return value;
  const translated = fromDialect(schema, value);
  return schema.safeParse(translated).success || !schema.safeParse(value).success ? translated : value;
}
