import { expect, test } from '@jest/globals';
import { normalizeHead, toOriginForm } from './target.ts';

function normalize(url: string, host: string | undefined) {
  const request = { url, headers: { host }, httpVersion: '1.1' };
  normalizeHead(request);
  return [request.headers.host, request.url];
}

test.each([
  ['/orders?a=b', 'shop', 'shop', '/orders?a=b'],
  ['/orders', 'my_shop.example.:8080', 'my_shop.example.:8080', '/orders'],
  ['/orders', '', '', '/orders'],
  ['http://shop/orders?a=b', 'shop', 'shop', '/orders?a=b'],
  ['HTTPS://Shop:80/orders', 'shop', 'Shop:80', '/orders'],
  ['http://shop', 'shop', 'shop', '/'],
  ['http://shop?a=b', 'shop', 'shop', '/?a=b'],
  ['http://[::1]:8080/orders', 'proxy', '[::1]:8080', '/orders'],
  ['http://shop/orders', undefined, 'shop', '/orders'],
  ['*', 'shop', 'shop', '*'],
])('%s with the Host %s is for the host %s and the target %s', (target, given, host, path) => {
  expect(normalize(target, given)).toEqual([host, path]);
});

test('a target for another host has no origin form', () => {
  expect(toOriginForm('http://elsewhere/orders', 'shop')).toBe('http://elsewhere/orders');
});

test.each([
  ['http://me@shop/orders', 'shop'],
  ['http:///orders', 'shop'],
  ['http://shop/orders', 'shop, other'],
  ['/orders', 'shop/orders'],
  ['/orders', 'shop:http'],
])('%s with the Host %s is malformed', (target, host) => {
  expect(() => normalize(target, host)).toThrow(expect.objectContaining({ code: 'malformed-http' }));
});
