import { expect, test } from '@jest/globals';
import { contract } from '@tradewind/messages/contract.ts';
import { receiptFormOf } from './commands/dispatcher.ts';
import { defaultsIn } from './defaults.ts';
import { service } from './service.ts';
import { assembleSystem, system } from './system.ts';

const services = [service(contract('desk'), [])];

test('the services of a system get its defaults, unless their setting names others', () => {
  const [desk] = assembleSystem(system('office', { services, defaults: '0.8' }), services).services;
  expect([defaultsIn(desk!), defaultsIn(desk!, { TRADEWIND_DEFAULTS: '0.7' }), defaultsIn(services[0]!)]).toEqual([
    '0.8',
    '0.7',
    '0.7',
  ]);
});

test.each([0.8, '0.9', 'latest'])('the defaults %j are refused', (defaults) => {
  expect(() => system('office', { services, defaults: defaults as never })).toThrow("write '0.7' or '0.8'");
});

test('with tenants, the defaults 0.8 need a platformRole', () => {
  const options = { services, defaults: '0.8', tenants: true } as const;
  expect(() => system('office', options)).toThrow('needs a platformRole');
  expect(system('office', { ...options, platformRole: 'platform' }).warnings).toEqual([]);
});

test.each([
  ['0.8', undefined, 'refer'],
  ['0.8', 'copy', 'copy'],
  ['0.7', undefined, 'copy'],
] as const)('with the defaults %s and RECEIPTS=%s, receipts %s', (defaults, RECEIPTS, form) => {
  expect(receiptFormOf({ defaults, use: () => ({ RECEIPTS }) as never })).toBe(form);
});
