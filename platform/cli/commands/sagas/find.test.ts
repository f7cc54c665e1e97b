import { expect, test } from '@jest/globals';
import { scopeId } from './find.ts';

test('--tenant scopes an id, and is refused where it would be ignored', () => {
  const tenant = 'north';
  expect([scopeId('7', { tenant }), scopeId('north/7', { tenant }), scopeId('7', {})]).toEqual([
    'north/7',
    'north/7',
    '7',
  ]);
  expect(() => scopeId('south/7', { tenant })).toThrow('is not of the tenant north');
  expect(() => scopeId(undefined, { tenant })).toThrow('needs the id of a saga');
});
