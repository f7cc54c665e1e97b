import { expect, test } from '@jest/globals';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { settings } from '../parts/settings.ts';
import { system } from '../systems/system.ts';
import { checkRemovedVariables, removedVariables } from './removed-settings.ts';
import { service } from './service.ts';

const own = settings({
  ...removedVariables({ STAMPS: { harmless: 'on', cure: 'Every letter gets a stamp' } }),
  POSTAGE_URL: z.url(),
});
const desk = service(contract('desk'), [own]);
const services = [desk];

test.each([
  [{ TRADEWIND_DEFAULTS: '0.7' }, /^TRADEWIND_DEFAULTS: is gone, so remove it\. Give a `timeout`[^\n]*$/],
  [{ RECEIPTS: 'copy' }, /^RECEIPTS: is gone/],
  [{ CALLERS_EXEMPT: 'billing' }, /^CALLERS_EXEMPT: is gone.*through the gateway$/],
  [{ STAMPS: 'off' }, /^STAMPS: is gone, so remove it\. Every letter gets a stamp$/],
])('the variable %j is refused in one line', (env, line) => {
  expect(() => checkRemovedVariables(desk.settings, env)).toThrow(line);
});

test.each([
  { TRADEWIND_DEFAULTS: '0.8', RECEIPTS: 'refer', CALLERS_EXEMPT: 'gateway-pods', STAMPS: 'on' },
  { RECEIPTS: '' },
])('%j asks for what holds anyway, and is accepted', (env) => {
  expect(() => checkRemovedVariables(desk.settings, env)).not.toThrow();
});

test.each([
  [{ defaults: '0.7' }, 'the option defaults of the system office is gone'],
  [{ defaults: 0.8 }, 'the option defaults of the system office is gone'],
  [{ strictTables: false }, 'Give `strict: false` to each tables(…)'],
])('the option %j is refused', (options: object, line) => {
  expect(() => system('office', { services, ...options })).toThrow(line);
});

test('options that ask for what holds anyway get no warning', () => {
  expect(system('office', { services, defaults: '0.8', strictTables: true }).warnings).toEqual([]);
});

test('a system with tenants needs a platformRole', () => {
  expect(() => system('office', { services, tenants: true })).toThrow('needs a platformRole');
  expect(system('office', { services, tenants: true, platformRole: 'platform' }).warnings).toEqual([]);
});
