import { expect, test } from '@jest/globals';
import { contract } from '@tradewind/messages/contract.ts';
import { service } from '../services/service.ts';
import { system } from './system.ts';

const services = [service(contract('desk'), [])];

test.each(['defaults', 'strictTables'])('the unknown option %s gets a warning', (name) => {
  expect(system('office', { services, [name]: false }).warnings).toEqual([
    expect.stringContaining(`has the option ${name}, which is ignored`),
  ]);
});

test('a misspelled guard is refused', () => {
  const misspelled: object = { tenant: true };
  expect(() => system('office', { services, ...misspelled })).toThrow('did you mean tenants?');
});

test('a system with tenants needs a platformRole', () => {
  expect(() => system('office', { services, tenants: true })).toThrow('needs a platformRole');
  expect(system('office', { services, tenants: true, platformRole: 'platform' }).warnings).toEqual([]);
});
