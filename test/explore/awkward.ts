import { candidatesOf } from '@tradewind/upkeep/evolution/schema/arbitrary.ts';
import { draw } from '@tradewind/upkeep/evolution/schema/draw.ts';
import * as fc from 'fast-check';
import type { z } from 'zod';

const SEPARATORS = [
  ...'/\\:.,;|~#%&+=?*\'"`$@ \t\n\r\x01\x02\x03\x7f\u0085\u2028',
  '..',
  '%2F',
  '%',
  '{a,b}',
  '$&',
  '$1',
];
const LOOKALIKES = [
  '',
  'null',
  'NULL',
  'undefined',
  'true',
  '0',
  '-0',
  '1e3',
  '__proto__',
  'constructor',
  '\\u0000',
  '\\\\',
];
const SCRIPTS = [
  'é',
  'e\u0301',
  'İ',
  'ẞ',
  'ﷺ',
  'שָׁלוֹם',
  'أَحْمَد',
  'ข้าว',
  '東京',
  '한글',
  '👩‍👩‍👧',
  '\u202e',
  '\ufeff',
  '\uffff',
  '\u{10ffff}',
];
const UNSTORABLE = ['\0', '\ud800', '\udc00'];

const piece = fc.constantFrom(...SEPARATORS, ...LOOKALIKES, ...SCRIPTS, 'a', 'B');
/** Varied characters of three and four bytes, which PostgreSQL cannot compress into an entry of an index. */
const dense = fc.integer({ min: 0x4e00, max: 0x9fff }).chain((code) => fc.constantFrom(code, code + 0x1b200));

const text = fc.oneof(
  { weight: 8, arbitrary: piece },
  { weight: 8, arbitrary: fc.string({ unit: piece, maxLength: 4 }) },
  fc.tuple(piece, fc.constantFrom(40, 64, 100, 128, 200, 256, 1_000)).map(([each, times]) => each.repeat(times)),
  fc
    .constantFrom(42, 190, 256, 1_000)
    .chain((length) => fc.array(dense, { minLength: length, maxLength: length }))
    .map((codes) => String.fromCodePoint(...codes)),
);

/** Texts that no JSON body may have, but that the user's code can make. */
export const unstorableText = fc.tuple(text, fc.constantFrom(...UNSTORABLE), piece).map((each) => each.join(''));

const NUMBERS = [0, 1, 0.1, 2 ** 31, 2 ** 53 - 1, 2 ** 53, 2 ** 63, 1e21, 1e-7, Number.MAX_VALUE, Number.MIN_VALUE];
const DAYS = ['0000-01-01', '0000-02-29', '0001-01-01', '1582-10-10', '1969-12-31', '2028-02-29', '9999-12-31'];
const TIMES = ['00:00', '00:00:00', '02:30:00.5', '23:59:59.999', '23:59:59.9999999', `10:00:00.${'1'.repeat(200)}`];
const time = fc
  .tuple(
    ...[DAYS, ['T'], TIMES, ['Z', 'Z', '', '+00:00', '-00:30', '+15:59', '+16:00', '-23:59']].map((each) =>
      fc.constantFrom(...each),
    ),
  )
  .map((each) => each.join(''));
const number = fc.constantFrom(...NUMBERS.flatMap((each) => [each, 0 - each]));
const scalar = fc.oneof(text, number, time, fc.constantFrom(...DAYS, true, false, null));
const awkward = fc.oneof(
  { weight: 6, arbitrary: scalar },
  fc.array(scalar, { maxLength: 3 }),
  fc.dictionary(fc.constantFrom('', 'a.b', '"'), scalar),
);

/** Draws values that a schema accepts: mostly awkward ones, if it accepts any. */
export function valuesOf(schema: z.ZodType): fc.Arbitrary<unknown> {
  const fits = (value: unknown) => schema.safeParse(value).success;
  const ordinary = candidatesOf(schema).filter(fits);
  const isUseful = draw(awkward, 1_000).some(fits);
  return isUseful ? fc.oneof({ weight: 4, arbitrary: awkward.filter(fits) }, ordinary) : ordinary;
}
