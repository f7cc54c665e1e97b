import { expect, test } from '@jest/globals';
import { z } from 'zod';
import { findFirstFaults } from './first-fault.ts';

const pathsOf = (schema: z.ZodType, value: unknown) =>
  findFirstFaults(schema, value)?.issues.map(({ path }) => path.join('.'));
const many = (item: unknown) => Array.from({ length: 1_000 }, () => item);

test.each([
  ['of the wrong type', z.array(z.int()), [1, ...many('a')], ['list.1']],
  ['beyond their bounds', z.array(z.int().min(0)), [1, ...many(-1)], ['list.1']],
  [
    'with a wrong field',
    z.array(z.object({ name: z.string().min(1) })).optional(),
    many({ name: '' }),
    ['list.0.name'],
  ],
  ['beyond its length', z.array(z.int()).max(10), many(1), ['list']],
])('a list of items %s has one fault', (_, list, items, paths) => {
  expect(pathsOf(z.object({ list }), { list: items })).toEqual(paths);
});

test('a value that fits has no fault, also by a later option, a conversion or a recursive schema', () => {
  const tree = z.object({
    sizes: z.union([z.array(z.int().min(0)), z.array(z.int())]).transform((sizes) => sizes.length),
    get children(): z.ZodType {
      return z.array(tree).default([]);
    },
  });
  expect(pathsOf(tree, { sizes: [1, -1], children: [{ sizes: [] }] })).toBeUndefined();
  expect(pathsOf(tree, { sizes: [], children: many({ sizes: 1 }) })).toEqual(['children.0.sizes']);
});
