import { expect, test } from '@jest/globals';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import type { Endpoint } from '../endpoint.ts';
import { parseAddresses } from './address.ts';
import { Discovery } from './discovery.ts';
import { parseEndpointList } from './endpoint-list.ts';

test('addresses of a service are origins, names and files, and may stand by', () => {
  expect(
    parseAddresses('http://a:8080/, https://b,dns+http://pods:8080,dns+http://[fd00::7],standby+file:/etc/b%2Cc'),
  ).toEqual([
    { type: 'origin', origin: 'http://a:8080', tier: 0 },
    { type: 'origin', origin: 'https://b', tier: 0 },
    { type: 'dns', host: 'pods', port: '8080', tier: 0 },
    { type: 'dns', host: 'fd00::7', port: '80', tier: 0 },
    { type: 'file', path: '/etc/b,c', tier: 1 },
  ]);
});

test.each([
  '',
  'http://a,',
  'a:8080',
  'ftp://a',
  'http://a/path',
  'http://a?b',
  'dns+http://',
  'dns+a',
  'file://a/b',
  'standby+',
])('the address %j is refused without being shown', (text) =>
  expect(() => parseAddresses(text)).toThrow(/^must be http:\/\/host:8080, /),
);

test('a name whose addresses no certificate names is refused', () => {
  expect(() => parseAddresses('dns+https://pods:8443')).toThrow('use https://');
});

test('a list has an origin a line, or is JSON; one that is half written is none', () => {
  expect(parseEndpointList('# two\nhttp://a:1\n\n http://b:2 # new\n')).toEqual([
    { origin: 'http://a:1' },
    { origin: 'http://b:2' },
  ]);
  expect(parseEndpointList('["http://a:1", {"origin": "http://b:2", "weight": 3}]')).toEqual([
    { origin: 'http://a:1' },
    { origin: 'http://b:2', weight: 3 },
  ]);
  expect(parseEndpointList('\uFEFF["http://A:80/"]\r\n')).toEqual([{ origin: 'http://a' }]);
  for (const broken of ['["http://a:1"', '["http://a:1", 5]', 'http://a:1\nhttp', '[{"origin":"http://a","weight":0}]'])
    expect(() => parseEndpointList(broken)).toThrow();
});

test('endpoints follow what is found, stay while the lookup fails, and go when the name has none', async () => {
  const clock = new VirtualClock();
  let answer: () => Endpoint[] = () => [{ origin: 'http://1' }, { origin: 'http://two' }];
  const resolve = () => Promise.resolve().then(() => answer());
  const addresses = parseAddresses('standby+http://service,standby+http://two,dns+http://pods');
  const discovery = new Discovery(addresses, { resolve, clock, logger: systemLogger({ level: 'silent' }) });
  const origins = () => discovery.endpoints.map(({ origin, tier }) => `${origin} ${tier}`);
  expect(origins()).toEqual(['http://service 1', 'http://two 1']);
  await discovery.started;
  expect(origins()).toEqual(['http://1 0', 'http://two 0', 'http://service 1']);
  const before = discovery.endpoints;
  await clock.sleep(5_000);
  answer = () => {
    throw new Error('EAI_AGAIN');
  };
  await clock.sleep(5_000);
  expect(discovery.endpoints).toBe(before);
  answer = () => [];
  await clock.sleep(1_001);
  expect(origins()).toEqual(['http://service 1', 'http://two 1']);
  answer = () => [{ origin: 'http://3' }];
  await clock.sleep(1_001);
  expect(origins()).toEqual(['http://3 0', 'http://service 1', 'http://two 1']);
  expect(discovery.replicas).toEqual(['http://3']);
  discovery.close();
});

test('the endpoints of a file stay while it is empty', async () => {
  const clock = new VirtualClock();
  const contents = [[{ origin: 'http://1' }]];
  const resolve = () => Promise.resolve(contents.shift() ?? []);
  const logger = systemLogger({ level: 'silent' });
  const discovery = new Discovery(parseAddresses('file:/orders'), { resolve, clock, logger });
  await clock.sleep(5_000);
  expect(discovery.endpoints).toEqual([{ origin: 'http://1', tier: 0 }]);
  discovery.close();
});

test('the name of an unused service is looked up less often, and the next call waits for a lookup, but not for long', async () => {
  const clock = new VirtualClock();
  const resolutions = { dns: 0, file: 0 };
  let [host, lookMs] = ['old', 0];
  const resolve = async ({ type }: { type: 'dns' | 'file' }) => {
    resolutions[type] += 1;
    if (lookMs > 0) await clock.sleep(lookMs);
    return [{ origin: `http://${type}.${host}` }];
  };
  const logger = systemLogger({ level: 'silent' });
  const discovery = new Discovery(parseAddresses('dns+http://pods,file:/orders'), { resolve, clock, logger });
  const countFor = async (ms: number) => {
    Object.assign(resolutions, { dns: 0, file: 0 });
    await clock.sleep(ms);
    return resolutions;
  };
  await clock.sleep(10_500);
  expect(await countFor(40_000)).toEqual({ dns: 10, file: 40 });
  host = 'new';
  await discovery.noteCall();
  expect(discovery.endpoints[0]?.origin).toBe('http://dns.new');
  expect(discovery.noteCall()).toBeUndefined();
  expect(await countFor(8_000)).toEqual({ dns: 8, file: 8 });
  await clock.sleep(10_000);
  lookMs = 5_000;
  const calledAt = clock.elapsed();
  await discovery.noteCall();
  expect(clock.elapsed() - calledAt).toBe(100);
  discovery.close();
});
