import { expect, test } from '@jest/globals';
import { isAbout } from './mentions.ts';

test("a tenant's check names that tenant's order without the tenant, and no other order", () => {
  const breach = { subject: 'north', detail: 'the bank has 40 for buyer-12' };
  const ids = ['north/buyer-12', 'south/buyer-12', 'north/buyer-1'];
  expect(ids.filter((id) => isAbout(breach, id))).toEqual(['north/buyer-12']);
});
