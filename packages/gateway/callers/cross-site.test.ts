import { expect, test } from '@jest/globals';
import { isForged } from './cross-site.ts';

const trusted = { origins: [], isProxy: () => false };

test.each([
  [false, 'https://club.test', { host: 'club.test' }],
  [false, 'https://club.test', { host: 'club.test:443' }],
  [false, 'https://club.test', { 'x-forwarded-host': 'club.test' }],
  [false, 'http://club.test:3000', { 'x-forwarded-host': 'Club.test:3000, inner.test' }],
  [true, 'https://club.test', {}],
  [true, 'https://evil.test', { 'x-forwarded-host': 'club.test' }],
  [true, 'https://club.test:8443', { 'x-forwarded-host': 'club.test' }],
  [true, 'null', { 'x-forwarded-host': 'null' }],
])('forged is %s for a WebSocket from %s with %j', (expected, origin, more) => {
  const headers = { origin, host: 'gateway:8080', ...more };
  const request = { method: 'GET', path: '/chat', headers, body: Buffer.alloc(0), opensWebSocket: true as const };
  expect(isForged(request, trusted)).toBe(expected);
});
