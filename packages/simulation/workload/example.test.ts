import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { id } from '@tradewind/messages/id.ts';
import { money } from '@tradewind/messages/money.ts';
import { z } from 'zod';
import { choicesOf } from './choices.ts';
import { examplesOf } from './example.ts';

const tree: z.ZodType = z.object({ name: z.string(), children: z.array(z.lazy(() => tree)) });

test.each(
  Object.entries({
    id,
    money,
    tree,
    uuid: z.uuid(),
    email: z.email(),
    url: z.url(),
    day: z.iso.date(),
    instant: z.iso.datetime(),
    short: z.string().max(2),
    long: z.string().min(20),
    digits: z
      .string()
      .regex(/^\d{6}$/)
      .length(6),
    example: z
      .string()
      .regex(/^[A-Z]{2}-\d{4}$/)
      .meta({ examples: ['AB-1234'] }),
    negative: z.int().negative(),
    large: z.int().min(1_000).multipleOf(50),
    share: z.number().gt(0).lt(1),
    tuple: z.tuple([z.boolean(), z.literal('x')]),
    many: z.array(z.enum(['a', 'b'])).min(5),
    record: z.record(z.string(), z.int()),
    nullable: z.string().nullable(),
    union: z.discriminatedUnion('kind', [
      z.object({ kind: z.literal('a') }),
      z.object({ kind: z.literal('b'), n: z.int() }),
    ]),
    transformed: z.string().transform((text) => text.length),
  }),
)('the examples of a field fit its schema: %s', (_, field) => {
  const schema = z.strictObject({ field });
  const example = examplesOf(schema);
  const random = choicesOf(seededRandom(1));
  for (let number = 1; number <= 30; number += 1)
    expect(schema.safeParse(example({ random, numberOf: () => number })).error).toBeUndefined();
});

test('fields of one name get the same values in different schemas, also where they are optional', () => {
  const options = { random: choicesOf(seededRandom(1)), numberOf: () => 2 };
  expect(examplesOf(z.object({ roomId: z.string().optional() }))(options)).toEqual({ roomId: 'room-2' });
  expect(examplesOf(z.object({ stay: z.object({ roomId: id }) }))(options)).toEqual({ stay: { roomId: 'room-2' } });
});
