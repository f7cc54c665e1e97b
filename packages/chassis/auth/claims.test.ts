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
