import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { createRouter } from './router.ts';

const find = createRouter([
  { method: 'POST', path: '/orders' },
  { method: 'GET', path: '/orders' },
  { method: 'GET', path: '/orders/{orderId}' },
  { method: 'GET', path: '/orders/recent' },
  { method: 'DELETE', path: '/orders/{orderId}' },
  { method: 'GET', path: '/orders/{orderId}/events' },
]);
const found = (path: string, method = 'GET') => {
  const match = find(method, path);
  return match.type === 'found' ? [match.entry.path, match.params] : match.type;
};

test('a path finds its operation, with parameters decoded', () => {
  expect(found('/orders/o%201/events')).toEqual(['/orders/{orderId}/events', { orderId: 'o 1' }]);
  expect(found('/orders', 'POST')).toEqual(['/orders', {}]);
});

test('a literal segment wins over a parameter', () => {
  expect(found('/orders/recent')).toEqual(['/orders/recent', {}]);
});

test('a literal path has only its own methods, not those of a template that matches it', () => {
  expect(found('/orders/o-1', 'DELETE')).toEqual(['/orders/{orderId}', { orderId: 'o-1' }]);
  expect(find('DELETE', '/orders/recent')).toEqual({ type: 'method', allow: ['GET', 'HEAD', 'OPTIONS'] });
});

test('HEAD finds what GET finds', () => {
  expect(found('/orders/o-1', 'HEAD')).toEqual(['/orders/{orderId}', { orderId: 'o-1' }]);
});

test('for another method, the methods of the path are listed', () => {
  expect(find('DELETE', '/orders')).toEqual({ type: 'method', allow: ['GET', 'HEAD', 'OPTIONS', 'POST'] });
});

test.each([
  '',
  'orders',
  '//orders',
  '/orders/',
  '/orders//events',
  '/./orders',
  '/orders/.',
  '/orders/..',
  '/orders/%2e%2e',
  '/orders/a%2Fevents',
  '/orders/a%5cevents',
  '/orders/%',
  '/orders/%zz',
  '/orders/%c0%af',
  '/%6frders',
  '/ORDERS',
  '/orders;x',
  'http://other/orders',
  '/orders/o-1/events/',
])('%s is no path of ours', (path) => {
  expect(found(path)).toBe('none');
});

test('no parameter ever has a slash, and no path makes the router throw', async () => {
  const piece = fc.oneof(
    fc.constantFrom('orders', 'events', '..', '.', '', '%2f', '%2F', '%5C', '%', '%25', '%e4', 'o-1'),
    fc.string(),
  );
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 5 }), (pieces) => {
      const match = find('GET', `/${pieces.join('/')}`);
      if (match.type === 'found')
        for (const value of Object.values(match.params)) expect(value).not.toMatch(/[/\\]|^\.\.?$|^$/);
    }),
    { numRuns: 300 },
  );
});

const withTails = createRouter([
  { method: 'GET', path: '/reports/{path+}' },
  { method: 'GET', path: '/reports/admin/{path+}' },
  { method: 'POST', path: '/reports/{reportId}/print' },
]);

test.each([
  ['/reports/a', { type: 'found', entry: { path: '/reports/{path+}' }, params: { 'path+': 'a' } }],
  ['/reports/a/b%20c/d', { type: 'found', entry: { path: '/reports/{path+}' }, params: { 'path+': 'a/b c/d' } }],
  ['/reports/admin', { type: 'found', entry: { path: '/reports/{path+}' } }],
  ['/reports/admin/a', { type: 'found', entry: { path: '/reports/admin/{path+}' } }],
  ['/reports/a/print', { type: 'method' }],
])('a tail takes the rest of %s, unless a longer or an exact template matches', (path, match) => {
  expect(withTails('GET', path)).toMatchObject(match);
});

test.each([
  '/reports',
  '/reports/',
  '/reports/a/',
  '/reports//a',
  '/reports/a/../b',
  '/reports/a/%2e%2e',
  '/reports/a%2Fb',
])('a tail does not match %s', (path) => expect(withTails('GET', path)).toEqual({ type: 'none' }));
