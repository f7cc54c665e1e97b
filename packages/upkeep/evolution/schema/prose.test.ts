import { expect, test } from '@jest/globals';
import { withoutProse } from './prose.ts';

test('prose is left out, but neither a property nor a default that has the name of prose', () => {
  const schema = { title: 'Problem', properties: { title: { description: 'Short.', default: { summary: 1 } } } };
  expect(withoutProse(schema)).toEqual({ properties: { title: { default: { summary: 1 } } } });
});
