import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { createHostMatcher } from './host-matcher.ts';

test('an address is known by the names that stand for it, also as IPv6 writes it', async () => {
  const isKnown = createHostMatcher(['no-such-host.invalid', 'localhost'], new VirtualClock());
  expect(await Promise.all(['127.0.0.1', '::ffff:127.0.0.1', '127.0.0.2', '10.0.0.1', ''].map(isKnown))).toEqual([
    true,
    true,
    false,
    false,
    false,
  ]);
});
