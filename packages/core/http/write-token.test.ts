import { expect, test } from '@jest/globals';
import { isOfAnotherTenant } from './write-token.ts';

test.each([
  ['north', 'note-south/n1', true],
  ['north', 'note-north/n1', false],
  ['north', 'of-a-hand-written-part', false],
  ['north', 'files/readme', false],
  [undefined, 'note-a/b', false],
])('for a reader of the tenant %s, a write to %s is that of another tenant: %s', (tenant, stream, expected) => {
  expect(isOfAnotherTenant(tenant, { service: 'notes', stream, version: 1 })).toBe(expected);
});
