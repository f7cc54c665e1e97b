import { expect, test } from '@jest/globals';
import { inlineReferences } from './json-schema.ts';

test('references are put in place, and one that leads back ends', () => {
  const node = { properties: { next: { $ref: '#/$defs/node' } } };
  const { items } = inlineReferences({ items: { $ref: '#/$defs/node', minProperties: 1 }, $defs: { node } });
  expect(items).toEqual({ minProperties: 1, properties: { next: {} } });
});
