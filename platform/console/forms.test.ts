import { expect, test } from '@jest/globals';
import { z } from 'zod';
import { href, parseAddress } from './page/address.ts';
import { emptyDraft, toField, toValue, type Draft } from './page/routes/fields.ts';
import { isForOperators, toTarget } from './page/routes/operations.ts';

const stay = z.object({
  guest: z.string(),
  nights: z.int(),
  floor: z.literal([0, 1]),
  pets: z.boolean().default(false),
  note: z.string().nullable(),
  address: z.object({ town: z.string() }).optional(),
  beds: z.array(z.object({ size: z.number() })).min(1),
  extras: z.record(z.string(), z.int()).optional(),
});
const field = toField(z.toJSONSchema(stay), {});
const valueOf = (draft: Draft) => toValue({ name: 'body', required: true, field }, draft);

test('what is typed into a form gets the types of its schema, and what is optional and empty is left out', () => {
  expect(emptyDraft(field)).toEqual(['', '', '', '', '', [''], [['']], '']);
  const least = { guest: '007', nights: 0, floor: 0, note: null, beds: [{ size: 1.4 }] };
  expect(valueOf(['007', '0', '0', '', '', [''], [['1.4']], ''])).toStrictEqual(least);
  expect(valueOf(['007', '0', '0', '1', 'late', ['Bonn'], [['1.4']], '{"tea":2}'])).toStrictEqual({
    ...least,
    pets: false,
    note: 'late',
    address: { town: 'Bonn' },
    extras: { tea: 2 },
  });
  expect(() => valueOf(['', '', '', '', '', [''], [], '{tea'])).toThrow(/^extras is not JSON/);
});

test('a schema that refers to itself ends in a field for JSON', () => {
  const node = { type: 'object', properties: { next: { $ref: '#/components/schemas/Node' } } };
  expect(JSON.stringify(toField(node, { Node: node }))).toContain('"kind":"json"');
});

test('a parameter cannot lead a request to another route', () => {
  expect(toTarget('/rooms/{id}/{path+}', { id: 'a/b?', 'path+': 'x/y z' }, { q: '&' })).toBe(
    '/rooms/a%2Fb%3F/x/y%20z?q=%26',
  );
  expect(() => toTarget('/rooms/{id}/cancel', { id: '..' }, {})).toThrow('id cannot be');
});

test('any id survives its address, and a bare percent sign is text', () => {
  const { segments, query } = parseAddress(href(['sagas', 'a/b?#% é'], { cursor: '?&=', state: '' }));
  expect([segments, [...query]]).toEqual([['sagas', 'a/b?#% é'], [['cursor', '?&=']]]);
  expect(parseAddress('#/traces/100%').segments).toEqual(['traces', '100%']);
});

test.each([
  ['/sagas', true],
  ['/views/spa.visits/rebuild', true],
  ['/parked/spa.visits/records', true],
  ['/log/spa/ends', true],
  ['/worker-states/spa/pause', true],
  ['/personal-data/spa/{person}', true],
  ['/aggregates/desk.room/{id}', true],
  ['/aggregates/{id}', false],
  ['/bookings', false],
  ['/logbook/{id}', false],
])('the console lists %s among the routes for operators: %s', (path, expected) => {
  expect(isForOperators(path)).toBe(expected);
});
