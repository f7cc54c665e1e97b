import type { JsonObject } from '@tradewind/evolution/json.ts';
import { runOasdiff } from '../compare/oasdiff.ts';
import { findBreaks } from '../compare/surfaces.ts';
import type { Surface } from '../surface.ts';

const text = { type: 'string' };
const open = (properties: JsonObject, ...required: string[]) => ({ type: 'object', properties, required });
const closed = (properties: JsonObject) => ({ ...open(properties), additionalProperties: false });
const named = (pattern: string) => ({ ...open({ a: text }), propertyNames: { pattern } });
const field = (schema: JsonObject) => open({ a: schema }, 'a');
const choice = (...values: string[]) => field({ ...text, enum: values });
const variant = (kind: string, more: JsonObject = {}) => open({ kind: { ...text, const: kind }, ...more }, 'kind');
const union = (...oneOf: JsonObject[]) => field({ oneOf });
const orNull = (schema: JsonObject) => field({ anyOf: [schema, { type: 'null' }] });

/** The test cases: a name, the schema before and after, and the directions in which the change is a break. */
const CHANGES: [string, JsonObject, JsonObject, string][] = [
  ['a required property is gone', open({ a: text }, 'a'), open({}), 'sent received'],
  ['an optional property is gone', closed({ a: text }), closed({}), 'sent received'],
  ['an optional property is new', closed({}), closed({ a: text }), ''],
  ['a required property is new', open({}), open({ a: text }, 'a'), 'sent'],
  ['a property becomes required', open({ a: text }), open({ a: text }, 'a'), 'sent'],
  ['a property becomes optional', open({ a: text }, 'a'), open({ a: text }), 'received'],
  ['a type changes', field(text), field({ type: 'integer' }), 'sent received'],
  ['null is allowed', field(text), field({ type: ['string', 'null'] }), 'received'],
  ['an enumeration grows', choice('a'), choice('a', 'b'), 'received'],
  ['an enumeration shrinks', choice('a', 'b'), choice('a'), 'sent'],
  ['a constant changes', field({ const: 'a' }), field({ const: 'b' }), 'sent received'],
  ['a bound is tighter', field({ ...text, maxLength: 9 }), field({ ...text, maxLength: 5 }), 'sent'],
  ['a bound is wider', field({ ...text, maxLength: 5 }), field({ ...text, maxLength: 9 }), 'received'],
  ['a pattern is new', field(text), field({ ...text, pattern: '^a' }), 'sent'],
  ['a default changes', open({ a: { ...text, default: 'a' } }), open({ a: { ...text, default: 'b' } }), 'sent'],
  ['an object is closed', open({ a: text }), closed({ a: text }), 'sent'],
  ['an object is opened', closed({ a: text }), { ...open({ a: text }), additionalProperties: {} }, ''],
  ['a closed object accepts some further names', closed({ a: text }), named('^[a-z]+$'), ''],
  ['an open object accepts only some names', open({ a: text }), named('^[a-z]+$'), 'sent'],
  ['a pattern for names refuses a property', closed({ a: text }), named('^b$'), 'sent'],
  ['a variant is new', union(variant('a'), variant('b')), union(variant('c'), variant('a'), variant('b')), 'received'],
  ['a variant is gone', union(variant('a'), variant('b')), union(variant('b')), 'sent'],
  ['a variant loses a property', union(variant('a', { x: text })), union(variant('a')), 'sent received'],
  [
    'variants gain optional properties',
    union(variant('a'), variant('b')),
    union(variant('b', { x: text }), variant('a', { x: text })),
    '',
  ],
  ['a nullable object gains an optional property', orNull(closed({})), orNull(closed({ a: text })), ''],
  ['a nullable object loses a property', orNull(closed({ a: text })), orNull(closed({})), 'sent received'],
  // If an enumeration that users send becomes a free string, oasdiff reports its values as removed. That false alarm
  // errs on the safe side.
  ['an enumeration becomes a free string', choice('a'), field(text), 'sent received'],
];

export const schemaChangeCount = CHANGES.length;

/**
 * Runs the schema comparison on `CHANGES`, whose correct verdicts are known.
 * @returns a line for each change that it judges wrongly
 */
export async function findMisjudgedChanges(): Promise<string[]> {
  const cases = CHANGES.flatMap(([name, before, after, breaking], index) =>
    (['sent', 'received'] as const).map((direction) => ({
      key: `${direction}-${index}`,
      title: `${name}, where it is ${direction}`,
      before: { direction, schema: before },
      after: { direction, schema: after },
      breaks: breaking.includes(direction),
    })),
  );
  const surface = (when: 'before' | 'after'): Surface => ({
    messages: { schemas: Object.fromEntries(cases.map((each) => [each.key, each[when]])) },
  });
  const found = await findBreaks('', surface('before'), surface('after'), runOasdiff);
  return cases
    .filter(({ key, breaks }) => breaks !== found.some(({ what }) => what === key))
    .map(({ title, breaks }) => `${breaks ? 'MISSED' : 'FALSE ALARM'}  ${title}`);
}
