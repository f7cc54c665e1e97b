import { expect, test } from '@jest/globals';
import { callerFromClaims, defaultClaims, type ClaimMapping } from './claims.ts';

const ada = { role: 'customer', customerId: 'ada' };
const ann = { role: 'operator', name: 'ann' };

test.each<[string, object, Partial<ClaimMapping>, object | undefined]>([
  ['as the platform issues them', { sub: 'ada', role: 'customer' }, {}, ada],
  [
    'with a namespaced claim',
    { sub: 'ann', 'https://shop.example/role': 'operator' },
    { role: 'https://shop.example/role' },
    ann,
  ],
  [
    'with a role among a list, nested',
    { sub: 'ann', realm_access: { roles: ['offline', 'tradewind-admin'] } },
    { role: '/realm_access/roles', operator: 'tradewind-admin' },
    ann,
  ],
  [
    'with an id of their own, nested under a name with slashes',
    { sub: 'auth0|5f7c', 'https://shop.example': { id: 'ada' }, role: 'customer' },
    { id: '/https:~1~1shop.example/id' },
    ada,
  ],
  ['with a person who acts', { sub: 'ann', role: 'operator', act: { sub: 'bo@x' } }, {}, { ...ann, actor: '_.bo.40x' }],
  ['with an actor who is no text', { sub: 'ann', role: 'operator', act: { sub: 7 } }, {}, ann],
  ["with an actor in a customer's token", { sub: 'ada', role: 'customer', act: { sub: 'bo' } }, {}, ada],
  ['with both roles', { sub: 'ann', role: ['customer', 'operator'] }, {}, ann],
  ['of a listener', { sub: 'bi', role: ['customer', 'tradewind-listener'] }, {}, { role: 'listener', name: 'bi' }],
  ["with a provider's own role called listener", { sub: 'ada', role: 'listener' }, { customer: '*' }, ada],
  ['without a role, where every bearer is a customer', { sub: 'ada' }, { customer: '*' }, ada],
  ['without a role', { sub: 'ada' }, {}, undefined],
  ['with a role that only begins like one', { sub: 'ada', role: 'operators' }, {}, undefined],
  ['with a claim that objects inherit', { sub: 'ada', role: 'customer' }, { id: '/constructor/name' }, undefined],
  ['with an id that is no text', { sub: { name: 'ada' }, role: 'customer' }, {}, undefined],
])('tokens %s', (_, payload, settings, caller) => {
  expect(callerFromClaims(payload, { ...defaultClaims, ...settings })).toEqual(caller);
});

const venues = { tenants: true, roles: ['organiser', 'usher'] };

test.each<[string, object, object | undefined]>([
  ['a text', { tenant: 'north' }, { ...ann, tenant: 'north' }],
  ['a whole number', { tenant: 0 }, { ...ann, tenant: '0' }],
  ['a text that is no id', { tenant: 'a/b;roles=x' }, { ...ann, tenant: '_.a.2Fb.3Broles.3Dx' }],
  ["another tenant's encoded name", { tenant: '_.a.2Fb' }, { ...ann, tenant: '_._.2Ea.2E2Fb' }],
  ['absent', {}, undefined],
])('a tenant claim may be %s', (_, claims, caller) => {
  expect(callerFromClaims({ sub: 'ann', role: 'operator', ...claims }, defaultClaims, venues)).toEqual(caller);
});

test.each([[''], [null], [false], [1.5], [2 ** 53], [['north']], [{ id: 'north' }], ['\ud800']])(
  'the tenant claim %j refuses the token, and makes no operator of the platform',
  (tenant) => {
    expect(callerFromClaims({ sub: 'ann', role: 'operator', tenant }, defaultClaims, venues)).toBeUndefined();
  },
);

test.each<[string, unknown, object | undefined]>([
  ['/org/id', [{ id: 'north' }], undefined],
  ['/org/id', 'north', undefined],
  ['/org/id', null, undefined],
  ['/org/id', {}, undefined],
  ['/org/id', undefined, undefined],
  ['/org/0', 'north', undefined],
  ['/org/0', ['north'], { ...ann, tenant: 'north' }],
  ['/org/0', [], undefined],
])('the tenant at %s in %j is absent only if the claim has the shape of the pointer', (tenant, org, caller) => {
  expect(callerFromClaims({ sub: 'ann', role: 'operator', org }, { ...defaultClaims, tenant }, venues)).toEqual(caller);
});

test('the tenant comes from the configured claim alone, and only in a system with tenants', () => {
  const payload = { sub: 'ada', role: 'customer', tenant: 'south', org: { id: 'north' } };
  const mapping = { ...defaultClaims, tenant: '/org/id' };
  expect(callerFromClaims(payload, mapping, venues)).toEqual({ ...ada, tenant: 'north' });
  expect(callerFromClaims(payload, mapping)).toEqual(ada);
});

test.each<[unknown, object | undefined]>([
  ['organiser', { ...ada, roles: ['organiser'] }],
  [['usher', 'admin', 'customer'], { ...ada, roles: ['customer', 'usher'] }],
  [['organiser', 'operator'], { role: 'operator', name: 'ada', roles: ['operator', 'organiser'] }],
  [['organiser', 'tradewind-listener'], { role: 'listener', name: 'ada' }],
  [['customer', 'service'], ada],
  ['Organiser', undefined],
  ['organiser usher', undefined],
])('the role claim %j gives only roles that the system knows', (role, caller) => {
  expect(callerFromClaims({ sub: 'ada', role, tradewind_all_tenants: true }, defaultClaims, venues)).toEqual(caller);
});

test.each<[object, object | undefined]>([
  [{ role: 'operator' }, undefined],
  [{ role: 'operator', tennant: 'north' }, undefined],
  [{ role: 'tradewind-listener' }, undefined],
  [{ role: 'operator', tradewind_all_tenants: 'true' }, undefined],
  [{ role: ['operator', 'platform'] }, ann],
  [{ role: 'operator', tradewind_all_tenants: true }, ann],
  [
    { role: ['operator', 'platform'], tenant: 'north' },
    { ...ann, tenant: 'north' },
  ],
  [{ role: ['customer', 'platform'] }, { role: 'customer', customerId: 'ann' }],
  [{ role: 'platform' }, undefined],
])('where reaching all tenants takes a role, %j is %j', (claims, caller) => {
  expect(callerFromClaims({ sub: 'ann', ...claims }, defaultClaims, { ...venues, platformRole: 'platform' })).toEqual(
    caller,
  );
});

test('the role for all tenants is not asked of a system without tenants', () => {
  expect(callerFromClaims({ sub: 'ann', role: 'operator' }, defaultClaims, { platformRole: 'platform' })).toEqual(ann);
});
