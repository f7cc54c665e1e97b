import { expect, test } from '@jest/globals';
import { sampleManifest } from '../conformance/sample-manifest.ts';
import { Places } from './places.ts';

test('when there are too many requests, orders are still placed and cancelled, and lists are refused', () => {
  const places = new Places(10);
  const leave = Array.from({ length: 10 }, () => places.enter());
  const getsIn = (method: string, path: string): boolean => {
    const route = sampleManifest.routes.find((each) => each.method === method && each.path === path);
    try {
      places.enter(route?.priority)();
      return true;
    } catch {
      return false;
    }
  };
  const asked = [getsIn('GET', '/orders'), getsIn('POST', '/orders'), getsIn('POST', '/orders/{orderId}/cancel')];
  expect(asked).toEqual([false, true, true]);
  places.enter(2);
  expect([getsIn('POST', '/orders'), places.load]).toEqual([false, { inFlight: 11, limit: 10 }]);
  leave[0]?.();
  leave[1]?.();
  expect(getsIn('GET', '/orders')).toBe(true);
});
