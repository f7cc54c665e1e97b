import { createHash } from 'node:crypto';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { z } from 'zod';
import { isObject, sortKeys, type Json, type JsonObject } from '../json.ts';
import { withoutProse } from './prose.ts';
import { digestAsRecorded, PATTERN_FORMATS, spellAsRecorded } from './spelling.ts';

/** A JSON Schema as zod writes it for input, with three keywords for what JSON Schema cannot say. */
export interface Schema extends JsonObject {
  type?: string | string[];
  anyOf?: Schema[];
  oneOf?: Schema[];
  allOf?: Schema[];
  properties?: Record<string, Schema>;
  required?: string[];
  /** The schema of fields that are not listed. If it is absent, a parser drops them. */
  additionalProperties?: Schema | boolean;
  propertyNames?: Schema;
  prefixItems?: Schema[];
  items?: Schema | boolean;
  /** Fields that a parser fills in if they are missing. */
  'x-defaults'?: string[];
  /** Formats of a text that mean more than its pattern, each with its options. */
  'x-formats'?: string[];
  /** Code that checks (`refine`) or changes (`transform`) the value, each with a digest of its source. */
  'x-code'?: string[];
}

/** Accepts a `Schema` in a record. */
export const recordedSchema = z.custom<Schema>((value) => isObject(value as Json), 'must be a JSON Schema');

type Definition = Record<string, unknown>;

const DESCRIBED_CHECKS =
  /^(less_than|greater_than|multiple_of|number_format|(min|max)_length|length_equals|string_format|describe|meta)$/;
const FORMAT_OPTIONS = ['protocol', 'hostname', 'normalize', 'alg', 'position', 'fn'];

/** Describes a schema so that equal schemas have equal JSON, whatever their descriptions and default values are. */
export function describeSchema(schema: z.ZodType): Schema {
  const marks = new Set<string>();
  const json = z.toJSONSchema(schema, {
    io: 'input',
    override({ zodSchema, jsonSchema }) {
      const node = jsonSchema as Schema;
      const definition: Definition = { ...zodSchema._zod.def };
      const checks = checksOf(definition);
      spellAsRecorded(node, checks);
      const found = { 'x-formats': checks.flatMap(formatOf), 'x-code': codeOf(definition, checks) };
      for (const keyword of ['x-formats', 'x-code'] as const) mark(node, keyword, found[keyword]);
      for (const each of Object.values(found).flat()) marks.add(each);
      if (zodSchema instanceof z.core.$ZodObject) mark(node, 'x-defaults', defaultsOf(zodSchema, node));
      if (node.required) node.required = node.required.toSorted();
      delete node.default;
      delete node.readOnly;
    },
  }) as Schema;
  // zod merges some unions and intersections, and drops their members' `x-formats` and `x-code` keywords.
  const text = JSON.stringify(json);
  const lost = [...marks].filter((each) => !text.includes(JSON.stringify(each)));
  mark(
    json,
    'x-code',
    lost.map((each) => `transform ${digest(each)}`),
  );
  return sortKeys(withoutProse(json)) as Schema;
}

function mark(node: Schema, keyword: 'x-formats' | 'x-code' | 'x-defaults', values: string[]): void {
  if (values.length > 0) node[keyword] = [...new Set([...(node[keyword] ?? []), ...values])].sort();
}

/** Lists a zod schema's checks. A format such as `z.url()` is its own first check. */
function checksOf(definition: Definition): Definition[] {
  const checks = (definition.checks ?? []) as z.core.$ZodCheck[];
  return [...(definition.check ? [definition] : []), ...checks.map(({ _zod }) => ({ ..._zod.def }))];
}

function formatOf(check: Definition): string[] {
  if (check.check !== 'string_format') return [];
  const flags = check.pattern instanceof RegExp && check.pattern.flags ? [String(check.pattern)] : [];
  const options = FORMAT_OPTIONS.flatMap((name) =>
    check[name] === undefined ? [] : [`${name}=${digest(check[name])}`],
  );
  const details = [...flags, ...options];
  return PATTERN_FORMATS.test(String(check.format)) && details.length === 0
    ? []
    : [[check.format, ...details].join(' ')];
}

function codeOf(definition: Definition, checks: Definition[]): string[] {
  const own = checks
    .filter(({ check }) => !DESCRIBED_CHECKS.test(String(check)))
    .map(({ check, fn, tx }) => `${check === 'overwrite' ? 'transform' : 'refine'} ${digest(fn ?? tx ?? check)}`);
  const { type, inclusive, discriminator } = definition;
  if (type === 'union' && inclusive === false && discriminator === undefined) return [...own, 'refine xor'];
  if (type === 'catch' || type === 'intersection') return [...own, `transform ${type}`];
  if (type !== 'pipe') return own;
  const sides = [definition.in, definition.out].map((side) =>
    z.toJSONSchema(side as z.ZodType, {
      unrepresentable: 'any',
      override: ({ jsonSchema }) => spellAsRecorded(jsonSchema as Schema),
    }),
  );
  const functions = [definition.in, definition.out].map(
    (side) => asRecord((side as z.ZodType)._zod.def).transform ?? '',
  );
  return [...own, `transform ${digest(JSON.stringify(sides) + functions.join(''))}`];
}

function defaultsOf({ _zod }: z.core.$ZodObject, { required = [] }: Schema): string[] {
  return Object.entries(_zod.def.shape)
    .filter(([name, field]) => !required.includes(name) && field._zod.optout !== 'optional')
    .map(([name]) => name);
}

/** Matches a quoted string, or a character that a code formatter may change. */
const LAYOUT = /(["'`])((?:\\.|(?!\1)[^\\])*)\1|[\s,;]/g;

/** Hashes a function's source, ignoring formatting outside of strings. */
function digest(source: unknown): string {
  return digestAsRecorded(
    createHash('sha256').update(String(source).replaceAll(LAYOUT, '$2')).digest('hex').slice(0, 8),
  );
}
