import { expect, test } from '@jest/globals';
import { clientNetwork, createClientAddress, isProxyList } from './client-address.ts';

const ingress = ['10.0.0.0/8'];
test.each([
  {
    what: 'nobody is trusted: the header is a claim',
    proxies: [],
    hops: ['192.0.2.1', '10.0.0.7'],
    client: '10.0.0.7',
  },
  { what: 'an ingress tells its client', proxies: ingress, hops: ['192.0.2.1', '10.0.0.7'], client: '192.0.2.1' },
  {
    what: 'a client claims another address',
    proxies: ingress,
    hops: ['198.51.100.9, 192.0.2.1', '10.0.0.7'],
    client: '192.0.2.1',
  },
  { what: 'two proxies', proxies: ['uniquelocal'], hops: ['192.0.2.1, 10.1.1.1', '10.0.0.7'], client: '192.0.2.1' },
  { what: 'IPv4 in IPv6', proxies: ['loopback'], hops: ['192.0.2.1', '::ffff:127.0.0.1'], client: '192.0.2.1' },
  { what: 'a proxy that says nothing', proxies: ['loopback'], hops: ['', '127.0.0.1'], client: '127.0.0.1' },
  { what: 'a caller who is no proxy', proxies: ['loopback'], hops: ['127.0.0.1', '192.0.2.5'], client: '192.0.2.5' },
])('$what', ({ proxies, hops: [forwarded = '', remote = ''], client }) => {
  expect(createClientAddress(proxies)({ remote, headers: { 'x-forwarded-for': forwarded } })).toBe(client);
});

test.each([
  ['203.0.113.8:40001', '203.0.113.8'],
  ['"203.0.113.8"', '203.0.113.8'],
  ['::ffff:203.0.113.8', '203.0.113.8'],
  ['::ffff:203.0.113.8:40001', '203.0.113.8'],
  ['[::FFFF:cb00:7108]:40001', '203.0.113.8'],
  ['203.0.113.8:40001,10.1.1.1:52000 ,\t[::ffff:10.2.2.2]:1', '203.0.113.8'],
  ['[2001:db8::1]', '2001:db8::1'],
  ['[2001:db8::1]:40001', '2001:db8::1'],
  ['2001:0DB8:0:0:0:0:0:1', '2001:db8::1'],
  ['2001:db8:0:0:0:0:0:1:40001', '2001:db8::1'],
  ['2001:db8::1:40001', '2001:db8::1'],
  ['fe80::1%eth0', 'fe80::1'],
  ['198.51.100.9, unknown', 'unknown'],
])('X-Forwarded-For: %s is the client %s', (forwarded, client) => {
  expect(createClientAddress(ingress)({ remote: '10.0.0.7', headers: { 'x-forwarded-for': forwarded } })).toBe(client);
});

test.each([
  ['forwarded', 'for=203.0.113.8;proto=https;by=10.0.0.7', '203.0.113.8'],
  ['forwarded', 'for=198.51.100.9, proto=https; For="[2001:db8::1]:40001", for="10.1.1.1:_port"', '2001:db8::1'],
  ['forwarded', 'for="unclosed, for=203.0.113.8', '203.0.113.8'],
  ['forwarded', 'for="_hidden:_port"', '_hidden'],
  ['forwarded', 'for=198.51.100.9, proto=https', 'unknown'],
  ['x-real-ip', '203.0.113.8', '203.0.113.8'],
])('%s: %s is the client %s, whatever X-Forwarded-For claims', (header, value, client) => {
  const headers = { [header]: value, 'x-forwarded-for': '192.0.2.1' };
  expect(createClientAddress(ingress, header)({ remote: '10.0.0.7', headers })).toBe(client);
  expect(createClientAddress(ingress)({ remote: '10.0.0.7', headers })).toBe('192.0.2.1');
});

test('what is no address or range is refused', () => {
  const lists = [['10.0.0.0/8', '::1'], ['ingress'], ['10.0.0.0/99']];
  expect(lists.map(isProxyList)).toEqual([true, false, false]);
});

test('a client of IPv6 has a whole network of addresses', () => {
  const addresses = [
    '2001:db8:1:2:3:4:5:6',
    '2001:db8:1:2::9',
    '2001:db8:1:3::9',
    '::ffff:192.0.2.1',
    '192.0.2.1',
    'x:',
  ];
  expect(addresses.map(clientNetwork)).toEqual([
    '2001:db8:1:2::/64',
    '2001:db8:1:2::/64',
    '2001:db8:1:3::/64',
    '192.0.2.1',
    '192.0.2.1',
    'x:',
  ]);
});
