import { expect, test } from '@jest/globals';
import { z } from 'zod';
import { wireType } from './codec.ts';
import { contract } from './contract.ts';
import { findUnknownField } from './unknown-field.ts';

const line = z.object({ sku: z.string() });
const known = { sku: 'a' };
const newer = { sku: 'a', gift: true };

test.each<[string, z.ZodType, unknown, string | undefined]>([
  ['an object that fits', line, known, undefined],
  ['an object', line, newer, 'value.gift'],
  ['a strict object', line.strict(), newer, 'value.gift'],
  ['a loose object', line.loose(), newer, undefined],
  ['an optional list', z.array(line).optional(), [known, newer], 'value.1.gift'],
  ['a record', z.record(z.string(), line.nullable()), { a: null, b: newer }, 'value.b.gift'],
  ['a union', z.union([z.string(), line]), newer, 'value.gift'],
  ['a union that has it', z.union([line, line.extend({ gift: z.boolean() })]), newer, undefined],
  [
    'the result of a conversion',
    z
      .object({ id: z.string() })
      .transform(({ id }) => ({ sku: id }))
      .pipe(line),
    known,
    undefined,
  ],
])('the unknown field in %s', (_, schema, value, path) => {
  const { definition } = contract('shop', { commands: { Order: z.object({ value: schema }) } }).Order;
  expect(findUnknownField(definition, { type: wireType(definition), data: { value } })).toBe(path);
});
