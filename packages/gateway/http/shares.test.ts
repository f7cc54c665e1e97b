import { expect, test } from '@jest/globals';
import { sampleManifest } from '../conformance/sample-manifest.ts';
import { Shares } from './shares.ts';

const eve = { tenant: 'south', caller: 'eve' };

/** Takes slots until there is none, and returns the functions that release them. */
function fill(shares: Shares, partyAt: (at: number) => typeof eve): (() => void)[] {
  const taken = [];
  for (let leave; (leave = shares.enter(partyAt(taken.length)));) taken.push(leave);
  return taken;
}

test('when there are too many requests, orders are still placed and cancelled, and lists are refused', () => {
  const shares = new Shares(10);
  const leave = fill(shares, () => eve);
  const getsIn = (method: string, path: string): boolean => {
    const route = sampleManifest.routes.find((each) => each.method === method && each.path === path);
    const left = shares.enter(eve, route?.priority);
    left?.();
    return left !== undefined;
  };
  const asked = [getsIn('GET', '/orders'), getsIn('POST', '/orders'), getsIn('POST', '/orders/{orderId}/cancel')];
  expect(asked).toEqual([false, true, true]);
  shares.enter(eve, 2);
  expect([getsIn('POST', '/orders'), shares.taken]).toEqual([false, 11]);
  leave[0]?.();
  leave[1]?.();
  expect(getsIn('GET', '/orders')).toBe(true);
});

test('the reserve is bounded, and its last part is for other tenants', () => {
  const shares = new Shares(100);
  const taken = [
    fill(shares, () => eve),
    fill(shares, (at) => ({ tenant: 'south', caller: `c${at}` })),
    fill(shares, (at) => ({ tenant: `t${at}`, caller: 'ada' })),
  ];
  expect(taken.map(({ length }) => length)).toEqual([100, 10, 10]);
});

test('as slots become free, they pass to the other tenant until both have as many', () => {
  const [shares, ada] = [new Shares(100), { tenant: 'north', caller: 'ada' }];
  for (const leave of fill(shares, () => eve)) {
    leave();
    fill(shares, () => eve);
    fill(shares, () => ada);
  }
  expect(Math.abs(shares.takenBy(eve) - shares.takenBy(ada))).toBeLessThanOrEqual(2);
});
