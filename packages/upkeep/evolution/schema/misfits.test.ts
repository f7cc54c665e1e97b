import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { z } from 'zod';
import { candidatesOf } from './arbitrary.ts';
import { describeSchema } from './describe.ts';
import { draw } from './draw.ts';
import { findMisfits } from './misfits.ts';

const misfitsOf = (writer: z.ZodType, reader: z.ZodType, parses = true) =>
  findMisfits(describeSchema(writer), describeSchema(reader), { parses }).filter(({ kind }) => kind !== 'ignored');

const tree = (label: z.ZodType): z.ZodType => {
  const node = z.object({
    label,
    get children() {
      return z.array(node);
    },
  });
  return node;
};
const refined = z.object({ named: z.int().meta({ id: 'Named' }) }).refine(({ named }) => named > 0);
const member = (tag: string) => z.object({ type: z.literal(tag) });
const tagged = (first: string, ...more: string[]) => z.discriminatedUnion('type', [member(first), ...more.map(member)]);

test.each<[string, z.ZodType, z.ZodType]>([
  ['an integer is a number', z.int(), z.number()],
  ['a positive integer is at least 1', z.int().positive(), z.int().min(1)],
  ['a value is within limits', z.enum(['ab', 'ac']), z.string().max(2).startsWith('a')],
  [
    'the order of values and fields',
    z.object({ a: z.enum(['x', 'y']), b: z.null() }),
    z.object({ b: z.null(), a: z.enum(['y', 'x']) }),
  ],
  ['a member of a union', tagged('a'), tagged('a', 'b')],
  ['a tuple is a list', z.tuple([z.int(), z.int()]), z.array(z.number()).max(2)],
  ['an object is a record', z.object({ a: z.int() }), z.record(z.string(), z.int())],
  ['a recursive schema', tree(z.int()), tree(z.number())],
  ['a refinement of the writer', z.int().refine((n) => n > 3), z.int()],
  ['a default is written', z.object({ a: z.int().default(1) }), z.object({ a: z.int() })],
  ['a refinement beside an edit', z.object({ a: refined, b: z.int() }), z.object({ a: refined, b: z.number() })],
  ['anything is JSON', tree(z.string()), z.json()],
])('%s: it fits', (_, writer, reader) => {
  expect(misfitsOf(writer, reader)).toEqual([]);
});

test.each<[z.ZodType, z.ZodType, object]>([
  [z.number(), z.int(), { allows: 'fractions' }],
  [z.number().min(0), z.number().positive(), { allows: '0 and numbers below it' }],
  [z.string().nullable(), z.string(), { allows: 'null' }],
  [z.string(), z.enum(['a', 'b']), { allows: 'any text' }],
  [z.string(), z.url(), { allows: 'text without the format url' }],
  [tagged('a', 'b', 'c'), tagged('a', 'b'), { allows: 'an object whose type is "c"' }],
  [tree(z.string()), tree(z.string().max(3)), { field: 'label', allows: 'more than 3 characters' }],
  [
    z.array(z.object({ a: z.int().optional() })),
    z.array(z.object({ a: z.int() })),
    { field: '[].a', kind: 'optional' },
  ],
  [z.looseObject({}), z.object({ a: z.int().optional() }), { field: 'a', allows: 'any value' }],
  [z.string().regex(/a/i), z.string().regex(/a/), { kind: 'unknown' }],
  [z.string().regex(/^a+$/), z.string().regex(/^a*$/), { kind: 'unknown' }],
  [z.url(), z.url({ protocol: /^https$/ }), { kind: 'unknown' }],
  [z.int().refine((n) => n > 3), z.int().refine((n) => n > 4), { kind: 'unknown' }],
  [
    z.string().nullable(),
    z
      .string()
      .refine((text) => text > 'a')
      .nullable(),
    { kind: 'unknown' },
  ],
  [z.string(), z.string().pipe(z.string().min(1)), { kind: 'unknown' }],
])('misfit %#', (writer, reader, misfit) => {
  expect(misfitsOf(writer, reader)).toMatchObject([misfit]);
});

test('a default helps only a reader that parses', () => {
  const [writer, reader] = [z.object({}), z.object({ a: z.int().default(1) })];
  expect(misfitsOf(writer, reader, true)).toEqual([]);
  expect(misfitsOf(writer, reader, false)).toEqual([{ field: 'a', kind: 'missing' }]);
});

test('neither descriptions nor the value of a default belong to a schema', () => {
  const plain = z.object({ title: z.int().default(1) });
  expect(describeSchema(z.object({ title: z.int().describe('Text.').default(2) }))).toEqual(describeSchema(plain));
});

const LEAVES: z.ZodType[][] = [
  [
    z.string(),
    z.string().min(2),
    z.string().max(2),
    z.string().length(2),
    z.enum(['a', 'ab']),
    z.literal('ab'),
    z.literal('A'),
  ],
  [
    z.string(),
    z.string().regex(/^[a-c]{2}$/),
    z.string().regex(/^[a-c]{2}$/i),
    z.literal('AB'),
    z.string().startsWith('a'),
    z.uuid(),
    z.url(),
  ],
  [
    z.string().refine((text) => text.length < 3),
    z.string().min(1).max(3),
    z.string().max(3).toUpperCase(),
    z.string().pipe(z.string().max(1)),
    z.string(),
  ],
  [
    z.number(),
    z.int(),
    z.int().min(0).max(4),
    z.number().gt(0).lt(4),
    z.number().min(0).max(4),
    z.int().positive().max(3),
    z.literal([0, 4]),
  ],
  [
    z.int().multipleOf(2),
    z.int().multipleOf(4),
    z.number().multipleOf(0.5),
    z.literal(1.5),
    z.int().refine((n) => n < 2),
    z.int().catch(0.5),
    z.int(),
  ],
  [
    z.boolean(),
    z.literal(true),
    z.null(),
    z.unknown(),
    z.json(),
    z.xor([z.boolean(), z.literal(true)]),
    tree(z.boolean()),
  ],
];

/** Builds a schema from a list of choices, so that one changed choice gives a similar schema. */
function build(choices: number[]): z.ZodType {
  let next = 0;
  const pick = <T>(among: T[]): T => among[choices[next++ % choices.length]! % among.length]!;
  const fields = (depth: number) =>
    Object.fromEntries(
      ['a', 'b'].flatMap((name) => {
        const value = schema(depth);
        const chosen = pick([
          () => value,
          () => value,
          () => value.optional(),
          () => withDefault(value),
          () => undefined,
        ])();
        return chosen ? [[name, chosen]] : [];
      }),
    );
  const object = (depth: number, more = {}) =>
    pick([z.object, z.object, z.strictObject, z.looseObject] as (typeof z.object)[])({ ...fields(depth), ...more });
  const schema = (depth: number): z.ZodType => {
    const leaf = () => pick(pick(LEAVES));
    if (depth === 0) return leaf();
    const inner = depth - 1;
    return pick<() => z.ZodType>([
      leaf,
      () => object(inner),
      () => object(inner),
      () =>
        z
          .array(schema(inner))
          .min(pick([0, 1]))
          .max(pick([2, 3])),
      () =>
        pick([z.array, (item: z.ZodType) => z.tuple([item]), (item: z.ZodType) => z.tuple([item], z.int())])(
          schema(inner),
        ),
      () => z.record(pick<z.core.$ZodRecordKey>([z.string(), z.string().max(1), z.enum(['a', 'b'])]), schema(inner)),
      () =>
        pick([(first: z.ZodType) => first, z.nullable, (first: z.ZodType) => z.union([first, z.int()])])(schema(inner)),
      () => z.union([schema(inner), schema(inner)]),
      () =>
        z.discriminatedUnion('t', [object(0, { t: z.literal('x') }), object(0, { t: z.literal(pick(['y', 'z'])) })]),
    ])();
  };
  return schema(2);
}

function withDefault(schema: z.ZodType): z.ZodType {
  const [valid] = writtenBy(schema, 1);
  return valid === undefined ? schema : schema.default(valid);
}

/** Values at the limits of the leaves, which do not depend on the generator. */
const EDGES = ['', 'a', 'ab', 'AB', 'ßß', 'abc', -2, 0, 0.5, 1, 2, 3, 3.5, 4, 5, true, false, null];

/** Generates the values that a writer with this schema puts on the wire. */
function writtenBy(schema: z.ZodType, numRuns: number): unknown[] {
  return [...draw(candidatesOf(schema), numRuns), ...EDGES].flatMap((candidate) => {
    const { success, data } = schema.safeParse(candidate);
    return success ? [JSON.parse(JSON.stringify(data))] : [];
  });
}

/** Whether `value` has every field that `parsed` has, so that no default was filled in. */
function hasAllFields(value: unknown, parsed: unknown): boolean {
  if (typeof parsed !== 'object' || parsed === null) return true;
  return Object.entries(parsed).every(([key, each]) => key in Object(value) && hasAllFields(Object(value)[key], each));
}

test('whatever is said to fit does fit: zod parses all that the writer writes', async () => {
  const choices = fc.array(fc.nat({ max: 2_519 }), { minLength: 24, maxLength: 24 });
  const edit = fc.record({ at: fc.nat({ max: 9 }), to: fc.nat({ max: 2_519 }) });
  const numRuns = 200;
  let proven = 0;
  const holds = (writer: z.ZodType, reader: z.ZodType) => {
    if (misfitsOf(writer, reader).length > 0) return;
    const needsNoDefault =
      misfitsOf(writer, reader, false).length === 0 && !JSON.stringify(describeSchema(reader)).includes('anyOf');
    proven += 1;
    for (const value of writtenBy(writer, 25)) {
      const parsed = reader.safeParse(value);
      if (parsed.success && (!needsNoDefault || hasAllFields(value, parsed.data))) continue;
      throw new Error(JSON.stringify({ value, writer: describeSchema(writer), reader: describeSchema(reader) }));
    }
  };
  await fc.assert(
    fc.property(fc.noShrink(choices), fc.noShrink(edit), (first, { at, to }) => {
      const [one, other] = [build(first), build(first.with(at, to))];
      if (JSON.stringify(describeSchema(one)) === JSON.stringify(describeSchema(other))) return;
      holds(one, other);
      holds(other, one);
    }),
    { seed: 33, numRuns, plugins: [fc.unbiased()] },
  );
  for (const alike of LEAVES)
    for (const writer of alike) for (const reader of alike.filter((each) => each !== writer)) holds(writer, reader);
  expect(proven).toBeGreaterThan(numRuns / 5);
}, 120_000);
