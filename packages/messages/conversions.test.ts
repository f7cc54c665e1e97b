import { expect, test } from '@jest/globals';
import { z } from 'zod';
import { conversionsIn, safeParseOnce, withoutConversions } from './conversions.ts';

const toCents = (euros: number) => Math.round(euros * 100);
const cents = z.number().transform(toCents).pipe(z.int());
const tree: z.ZodType = z.object({
  price: cents,
  get parts() {
    return z.array(tree);
  },
});
const lazy: z.ZodType = z.lazy(() => z.object({ price: cents, next: lazy.optional() }));

const CONVERTING: [string, z.ZodType, given: unknown, converted: unknown][] = [
  ['a transform', cents, 12.5, 1250],
  ['a preprocess', z.preprocess((euros) => toCents(Number(euros)), z.int()), '12.5', 1250],
  ['a codec', z.codec(z.number(), z.int(), { decode: toCents, encode: (each) => each / 100 }), 12.5, 1250],
  ['an overwrite', z.number().max(100).overwrite(toCents).min(100), 12.5, 1250],
  ['an overwrite of a format', z.email().overwrite((text) => text.replace('@', ' at ')), 'a@b.de', 'a at b.de'],
  [
    'a change of the type',
    z
      .string()
      .transform((text) => text.split(','))
      .pipe(z.array(z.string())),
    'a,b',
    ['a', 'b'],
  ],
  ['a pipe that coerces', z.string().pipe(z.coerce.number()), '7', 7],
  ['a text for a boolean', z.stringbool(), 'yes', true],
  [
    'two transforms',
    z
      .number()
      .transform(toCents)
      .transform((each) => each + 1)
      .pipe(z.int()),
    1,
    101,
  ],
  ['a prefault', cents.prefault(2), undefined, 200],
  ['a default before the transform', z.number().default(2).transform(toCents).pipe(z.int()), undefined, 200],
  [
    'an optional one',
    z
      .number()
      .optional()
      .transform((each) => each && toCents(each))
      .pipe(z.int().optional()),
    undefined,
    undefined,
  ],
  ['one in a list', z.array(cents.nullable()), [1, null], [100, null]],
  ['one in a record', z.record(z.string(), z.tuple([cents], cents)), { a: [1, 2] }, { a: [100, 200] }],
  [
    'one in a union',
    z.discriminatedUnion('by', [z.object({ by: z.literal('a'), cents }), z.object({ by: z.literal('b') })]),
    { by: 'a', cents: 1 },
    { by: 'a', cents: 100 },
  ],
  [
    'one in an intersection',
    z.object({ cents }).and(z.object({ n: z.int() })),
    { cents: 1, n: 1 },
    { cents: 100, n: 1 },
  ],
  [
    'one in a recursive schema',
    tree,
    { price: 1, parts: [{ price: 2, parts: [] }] },
    { price: 100, parts: [{ price: 200, parts: [] }] },
  ],
  ['one in a lazy schema', lazy, { price: 1, next: { price: 2 } }, { price: 100, next: { price: 200 } }],
];

test.each(CONVERTING)('%s changes a value where it enters, and at no later hop', (_, field, given, converted) => {
  const schema = z.object({ field });
  const entered = schema.parse({ field: given });
  expect(entered).toEqual({ field: converted });
  expect(safeParseOnce(schema, { ...entered, more: 1 }, () => [schema]).data).toEqual(entered);
  expect(() => z.toJSONSchema(withoutConversions(schema), { io: 'input' })).not.toThrow();
});

test('a later hop still checks the result, and fills in a default', () => {
  const schema = z.object({ amount: cents.refine((each) => each < 500), tip: cents.prefault(1) });
  const parse = (amount: unknown) => safeParseOnce(schema, { amount }, () => [schema]).data;
  expect([499, 500, 1.5, '1'].map(parse)).toEqual([{ amount: 499, tip: 100 }, undefined, undefined, undefined]);
});

test('a conversion runs at the first message that has it, however it is written there', () => {
  const event = z.object({ amount: cents });
  const after = (command: z.ZodType) => safeParseOnce(event, { amount: 12 }, () => [command]).data;
  expect(after(z.object({ amount: z.number() }))).toEqual({ amount: 1200 });
  expect(after(z.object({ price: cents }))).toEqual({ amount: 12 });
  expect(after(z.object({ amount: z.number().overwrite((other) => Math.round(100 * other)) }))).toEqual({ amount: 12 });
});

test('a conversion that only looks like an earlier one still runs', () => {
  const scaled = (by: number) => z.number().overwrite((each) => Math.round(each * by));
  const command = z.object({ kg: scaled(2), card: z.string().overwrite((text) => `${text.replaceAll(' ', '')}.`) });
  const event = z.object({
    price: scaled(100),
    grams: scaled(2),
    card: z.string().overwrite((text) => `*${text.slice(-4)}`),
  });
  const made = safeParseOnce(event, { price: 12, grams: 4, card: '41111234' }, () => [command]);
  expect(made.data).toEqual({ price: 1200, grams: 4, card: '*1234' });
});

test('a conversion that tidies runs on what the code has made up, and one that escapes or looks up does not run again', () => {
  const schema = z.object({
    email: z.string().overwrite((text) => text.toLowerCase()),
    title: z.string().overwrite((text) => text.trim().replaceAll('&', '&amp;')),
    country: z.string().overwrite((code) => (code === 'de' ? 'Germany' : 'unknown')),
  });
  const made = { email: 'Ada@X.org', title: 'a &amp; b', country: 'Germany' };
  expect(safeParseOnce(schema, made, () => [schema]).data).toEqual({ ...made, email: 'ada@x.org' });
});

test('code may give the result of a conversion that changes the type, as the types ask', () => {
  const schema = z.object({ open: z.stringbool() });
  expect(['yes', true].map((open) => safeParseOnce(schema, { open }, () => []).data)).toEqual([
    { open: true },
    { open: true },
  ]);
});

test('what changes nothing the second time runs at every hop', () => {
  const tidy = z.object({
    name: z.string().trim().toLowerCase().pipe(z.string().min(1)),
    size: z.coerce.number().default(1),
  });
  expect(conversionsIn(tidy)).toEqual([]);
  const rounded = z.object({ total: z.number().transform(Math.round).pipe(z.int()), name: z.string().trim() });
  expect(safeParseOnce(rounded, { total: 1.6, name: ' a ' }, () => [rounded]).data).toEqual({ total: 2, name: 'a' });
});

test('a conversion that only rounds small amounts does not run again on a large one', () => {
  const schema = z.object({ cents: z.number().overwrite((each) => Math.round(each > 50_000 ? each * 0.9 : each)) });
  expect(safeParseOnce(schema, schema.parse({ cents: 60_000 }), () => [schema]).data).toEqual({ cents: 54_000 });
});
