import { expect, test } from '@jest/globals';
import { readableId } from '@tradewind/messages/readable-id.ts';
import { platformId } from './platform-id.ts';

test.each(['o-1', '_.x', 'CA-2016-152156', '#1001', 'ada@example.com', 'Lampe, groß', '国酚'])(
  '%s is known by an id that is shown as it',
  (own) => expect(readableId(platformId(own))).toBe(own),
);

test('an id that the platform takes stays as it is', () => {
  expect(['o-1', '_.x', platformId('#1001')].map(platformId)).toEqual(['o-1', '_.x', '_..231001']);
});
