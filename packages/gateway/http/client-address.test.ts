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
