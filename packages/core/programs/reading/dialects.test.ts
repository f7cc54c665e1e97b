import { expect, test } from '@jest/globals';
import { z } from 'zod';
import { fitTo } from './dialects.ts';

const at = z.iso.datetime();
const note = z.object({ noteId: z.string(), text: z.string().optional() });
const shape = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('a'), size: z.int().optional() }),
  z.object({ kind: z.literal('b'), size: z.array(z.int()) }),
]);

test.each([
  ["Pydantic's None", z.array(note), [{ noteId: 'n', text: null }], [{ noteId: 'n' }]],
  ["Pydantic's Decimal", z.number(), '12.50', 12.5],
  ["Pydantic's Decimal with an exponent", z.array(z.number()), ['1E+2', '12.5000000000000000'], [100, 12.5]],
  [
    "Python's name of an optional field",
    z.object({ feeCents: z.int().default(0) }),
    { fee_cents: 250 },
    { feeCents: 250 },
  ],
  ["Python's names", note, { note_id: 'n' }, { noteId: 'n' }],
  ["Python's isoformat", at, '2030-01-02T03:04:05.123456+00:00', '2030-01-02T03:04:05.123456Z'],
  ["Python's str", at.nullable(), '2030-01-02 03:04:05+00:00', '2030-01-02T03:04:05Z'],
  ["Go's nil slice", shape, { kind: 'b', size: null }, { kind: 'b', size: [] }],
  ["Go's nil map", z.record(z.string(), z.int()), null, {}],
  ["Go's names", note, { NoteID: 'n', Text: null }, { noteId: 'n' }],
  ["Gson's null", z.object({ a: z.int().nullable() }), {}, { a: null }],
  ["Java's ZonedDateTime", at, '2030-01-02T00:30+01:00[Europe/Oslo]', '2030-01-01T23:30:00Z'],
  [
    ".NET's DateTimeOffset",
    z.iso.datetime({ precision: 3 }),
    '2030-01-02T03:04:05.1234567-05:00',
    '2030-01-02T08:04:05.123Z',
  ],
])('%s is understood', (_, schema, written, meant) => expect(schema.parse(fitTo(schema, written))).toEqual(meant));

test.each([
  ['a time without an offset', at, '2030-01-02T03:04:05'],
  ['a day that does not exist', at, '2030-02-30T03:04:05+00:00'],
  ['null for a required text', note, { noteId: null }],
  ['a missing list', shape, { kind: 'b' }],
  ['an integer that a number would round', z.number(), '1790000000000000121'],
])('%s is not guessed at', (_, schema, written) =>
  expect(schema.safeParse(fitTo(schema, written)).success).toBe(false),
);
