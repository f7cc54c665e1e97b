import { expect, test } from '@jest/globals';
import { isRetiredGroup } from './view-groups.ts';

const readers = [
  { service: 'desk', consumers: [{ name: 'desk.view.stays.v2' }] },
  { service: 'audit', consumers: [{ name: 'audit' }, { name: 'audit.view.sums.v1' }] },
  { service: 'starting', consumers: [] },
];

test.each([
  ['desk.view.stays.v1', true],
  ['desk', true],
  ['desk.view.stays.v2', false],
  ['audit', false],
  ['starting', false],
  ['desktop', false],
  ['other.view.stays.v1', false],
])('whether the group %s is retired: %s', (group, isRetired) => {
  expect(isRetiredGroup(group, readers)).toBe(isRetired);
});
