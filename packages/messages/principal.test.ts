import { expect, test } from '@jest/globals';
import { describePrincipal } from './principal.ts';

test.each([
  ['operator:_.ada.40example.2Eorg', 'operator:ada@example.org'],
  ['operator:olga', 'operator:olga'],
  ['operator:_.a.1B.5B2J', 'operator:_.a.1B.5B2J'],
])('%s is shown as %s', (by, shown) => {
  expect(describePrincipal(by)).toBe(shown);
});
