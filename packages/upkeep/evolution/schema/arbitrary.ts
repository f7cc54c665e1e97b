import * as fc from 'fast-check';
import { z } from 'zod';
import { patternsOf } from './bounds.ts';
import type { Schema } from './describe.ts';
import { resolve, variantsOf } from './variants.ts';

/** Past this depth, lists are as short as they may be and optional fields are left out, so that recursive schemas end. */
const MAX_DEPTH = 4;
const MAX_ITEMS = 20;

/** These are made on demand, since the first `webUrl` takes a second to index all of Unicode. */
const FORMATS: Record<string, () => fc.Arbitrary<string>> = {
  uri: () => fc.webUrl({ validSchemes: ['https'] }),
  email: () => fc.emailAddress(),
};

/**
 * Generates data of every shape that a zod schema allows, for property tests. The data is generated from the equivalent
 * JSON Schema, and then filtered by the zod schema.
 */
export function arbitraryOf<Type extends z.ZodType>(schema: Type): fc.Arbitrary<z.infer<Type>> {
  return candidatesOf(schema).filter((data) => schema.safeParse(data).success) as fc.Arbitrary<z.infer<Type>>;
}

/**
 * Like `arbitraryOf`, but a refinement may refuse some or all of the data.
 * @throws Error for a pattern that fast-check cannot follow.
 */
export function candidatesOf(schema: z.ZodType): fc.Arbitrary<unknown> {
  const document = z.toJSONSchema(schema, { io: 'input' }) as Schema;
  return generate(document, { document, depth: 0 });
}

interface Nesting {
  document: Schema;
  depth: number;
}

function generate(node: Schema | boolean, nesting: Nesting): fc.Arbitrary<unknown> {
  const schema = resolve(node, nesting.document);
  const variants = variantsOf(schema);
  // A variant is built only when it is chosen, since it may contain the union itself.
  if (variants?.length) return fc.constantFrom(...variants).chain((each) => generate(each, nesting));
  if ('const' in schema) return fc.constant(schema.const);
  switch (schema.type) {
    case 'object':
      return object(schema, { ...nesting, depth: nesting.depth + 1 });
    case 'array':
      return array(schema, { ...nesting, depth: nesting.depth + 1 });
    case 'string':
      return text(schema);
    case 'integer':
    case 'number':
      return number(schema);
    default:
      return fc.jsonValue({ maxDepth: 1 });
  }
}

function object(schema: Schema, nesting: Nesting): fc.Arbitrary<unknown> {
  const { properties = {}, required = [], additionalProperties: rest = false, propertyNames = {} } = schema;
  const isDeep = nesting.depth > MAX_DEPTH;
  const names = new Set([...(isDeep ? [] : Object.keys(properties)), ...required]);
  const fields = Object.fromEntries([...names].map((name) => [name, generate(properties[name] ?? rest, nesting)]));
  const listed = fc.record<Record<string, unknown>, string>(fields, { requiredKeys: required, noNullPrototype: true });
  if (!rest || isDeep) return listed;
  const keys = generate({ type: 'string', ...propertyNames }, nesting).map(String);
  const further = fc.dictionary(keys, generate(rest, nesting), { maxKeys: 2, noNullPrototype: true });
  return fc.tuple(further, listed).map((both) => ({ ...both[0], ...both[1] }));
}

function array(schema: Schema, nesting: Nesting): fc.Arbitrary<unknown> {
  const { prefixItems = [], items = true, minItems = 0, maxItems = Infinity } = schema;
  const fixed = fc.tuple(...prefixItems.map((each) => generate(each, nesting)));
  const minLength = Math.max(0, Number(minItems) - prefixItems.length);
  const room = nesting.depth > MAX_DEPTH ? 0 : Math.ceil(MAX_ITEMS / nesting.depth ** 1.5);
  const maxLength = Math.max(minLength, Math.min(Number(maxItems) - prefixItems.length, room));
  if (!items || maxLength === 0) return fixed;
  return fc.tuple(fixed, fc.array(generate(items, nesting), { minLength, maxLength })).map((both) => both.flat());
}

function text(schema: Schema): fc.Arbitrary<string> {
  const [pattern] = patternsOf(schema);
  const [minLength, maxLength] = [Number(schema.minLength ?? 0), Number(schema.maxLength ?? 100)];
  const ofFormat = FORMATS[String(schema.format)];
  if (ofFormat) return ofFormat();
  if (pattern) return fc.stringMatching(new RegExp(pattern));
  const short = fc.string({ unit: 'grapheme', minLength, maxLength: Math.max(minLength, Math.floor(maxLength / 4)) });
  return fc.oneof(
    { arbitrary: short, weight: 9 },
    fc.constant('x'.repeat(Math.max(minLength, Math.min(maxLength, 10_000)))),
  );
}

/** Generates a number. Every order of magnitude is equally likely, so that small and large numbers both occur. */
function number(schema: Schema): fc.Arbitrary<number> {
  const low = Number(schema.minimum ?? schema.exclusiveMinimum ?? Number.MIN_SAFE_INTEGER);
  const high = Number(schema.maximum ?? schema.exclusiveMaximum ?? Number.MAX_SAFE_INTEGER);
  const step = Number(schema.multipleOf ?? (schema.type === 'integer' ? 1 : Math.min(1, high - low) / 8));
  const origin = Math.min(Math.max(0, low), high);
  const offsets = fc
    .nat({ max: 52 })
    .chain((bits) => fc.integer({ min: low < origin ? -(2 ** bits) : 0, max: 2 ** bits }));
  const span = Math.max(high - origin, origin - low) / step + 1;
  // Adding 0 turns -0, which JSON does not have, into 0.
  return offsets.map(
    (offset) => Math.min(high, Math.max(low, (Math.ceil(origin / step) + (offset % Math.ceil(span))) * step)) + 0,
  );
}
