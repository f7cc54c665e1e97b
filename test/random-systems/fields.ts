import { z } from 'tradewind';
import type { Dice } from './dice.ts';

/** Texts that JSON, PostgreSQL or a collation may treat otherwise than JavaScript does. */
export const TEXTS = [
  'a',
  'B',
  'a b',
  '10',
  '9',
  'ü',
  'u\u0308',
  '\uFF21',
  '😀',
  '',
  ' x ',
  'null',
  '"\\',
  "'; --",
  '%_',
  '\u0001\u0002',
  '\n',
];
/** Texts that no store takes. */
const UNSTORABLE = ['\0', '\uD800'];

const text = (dice: Dice) => dice.pick(dice.chance(0.03) ? UNSTORABLE : TEXTS);
const sometimes = (draw: (dice: Dice) => unknown) => (dice: Dice) => (dice.chance(0.5) ? draw(dice) : undefined);

/** The fields that a random system's messages may have, each with a way to draw what a client sends. */
export const FIELDS = {
  note: { schema: z.string().optional(), draw: sometimes(text) },
  trimmed: { schema: z.string().trim(), draw: text },
  ratio: { schema: z.number(), draw: (dice) => dice.pick([0, 0.1, -2.5, 1e21, 5e-324, 2 ** 53, 1 / 3]) },
  size: { schema: z.enum(['small', 'large']).default('small'), draw: sometimes(() => 'large') },
  until: { schema: z.iso.datetime().nullable(), draw: (dice) => dice.pick([null, '2030-01-02T03:04:05.678Z']) },
  tags: { schema: z.array(z.string()), draw: (dice) => dice.times(dice.between(0, 3), () => text(dice)) },
  place: {
    schema: z.object({ z: z.string(), a: z.int().optional() }),
    draw: (dice) => ({ z: text(dice), a: dice.pick([undefined, -1]) }),
  },
  counts: {
    schema: z.record(z.string(), z.int()),
    draw: (dice) => Object.fromEntries(dice.times(dice.between(0, 3), (at) => [text(dice), at])),
  },
  cents: {
    schema: z
      .number()
      .transform((euros) => Math.round(euros * 100))
      .pipe(z.int()),
    draw: (dice) => dice.pick([0, 12.5, 0.07]),
  },
} satisfies Record<string, { schema: z.ZodType; draw(dice: Dice): unknown }>;

export type Field = keyof typeof FIELDS;
