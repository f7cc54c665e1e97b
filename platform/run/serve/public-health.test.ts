import { expect, test } from '@jest/globals';
import { toPublicHealth } from './public-health.ts';

test.each([
  [['desk: store-behind-log', 'desk: store-unavailable'], ['desk: unready']],
  [['draining'], ['draining']],
  [[], []],
])('the public port tells the reasons %j as %j', async (reasons, told) => {
  expect(await toPublicHealth({ unreadyReasons: async () => reasons }).unreadyReasons()).toEqual(told);
});
