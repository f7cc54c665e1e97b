import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { generateOpenApi } from '@tradewind/chassis/http/openapi.ts';
import express from 'express';
import * as t from 'tradewind';
import { z } from 'tradewind';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import { inspect } from '../systems/runtime/manifest.ts';

const line = z.object({ noteId: t.id, number: z.int().min(1), isBold: z.boolean() });
const notes = t.contract('notes', { commands: { Strike: line }, events: { Struck: line } });
const note = t.aggregate(notes, 'note', { id: 'noteId', initial: {}, decide: { Strike: notes.Struck }, evolve: {} });
const refuse = () => {
  throw new t.Refusal('pad-full', 'The pad is full.');
};
const byHand = (route: object) => {
  const described = {
    operationId: 'ping',
    summary: 'Answers.',
    tag: 'Notes',
    audience: 'public',
    roles: [],
    shared: true,
  };
  const routes = [t.defineRoute({ method: 'GET', path: '/ping', ...described, ...route } as never)];
  return t.part({ create: () => ({ routes }) });
};
const describeApi = (...parts: t.Part[]) =>
  generateOpenApi(inspect(t.service(notes, parts)), { title: '', version: '' });

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

test('a number and a boolean in the path fill their fields, and an id of digits stays a text', async () => {
  const parts = [note, t.post('/notes/{noteId}/lines/{number}/{isBold}', notes.Strike)];
  const replica = await bed.start(t.service(notes, parts));
  const struck = await bed.request(replica, 'POST /notes/007/lines/2/false', { body: {} });
  expect(struck.body).toMatchObject({ events: [{ data: { noteId: '007', number: 2, isBold: false } }] });
  for (const number of ['0', '1.5', 'two'])
    expect((await bed.request(replica, `POST /notes/a/lines/${number}/true`, { body: {} })).body).toMatchObject({
      errors: [{ pointer: '/path/number' }],
    });
  expect(describeApi(...parts).paths['/notes/{noteId}/lines/{number}/{isBold}']?.['post']?.parameters).toContainEqual(
    expect.objectContaining({ name: 'number', schema: expect.objectContaining({ type: 'integer' }) }),
  );
});

test.each([
  ['a router', t.router('/ping', () => express.Router().get('/', refuse))],
  ['a hand-written route', byHand({ problems: [], responses: {}, handle: async () => refuse() })],
])('a refusal of %s gets 409 with its code', async (_, part) => {
  const { status, body } = await bed.request(await bed.start(t.service(notes, [note, part])), 'GET /ping');
  expect({ status, body }).toMatchObject({ status: 409, body: { code: 'pad-full', detail: 'The pad is full.' } });
});

test('a hand-written route without problems and responses stands in the document', () => {
  expect(Object.keys(describeApi(note, byHand({ handle: async () => ({ status: 204 }) })).paths)).toContain('/ping');
});

test('an operation has an identifier as its id, takes an optional token, and keeps its keys where releases have them', async () => {
  const parts = [
    note,
    t.post('/notes/{noteId}/strike', notes.Strike, { roles: [], shared: true, takes: 'all', shows: 'all' }),
  ];
  expect(describeApi(...parts).paths['/notes/{noteId}/strike']?.['post']).toMatchObject({
    operationId: 'postNotesByNoteIdStrike',
    security: [{}, { bearer: [] }],
  });
  const replica = await bed.start(t.service(notes, parts));
  await bed.request(replica, 'POST /notes/a/strike', { key: 'k', body: { number: 1, isBold: true } });
  expect(await replica.ports.store!.findResponse('operator:olga post/notesByNoteIdStrike', 'k')).toBeDefined();
});

test('a query in "uses" is refused by its name', () => {
  const from = t.tables({ migrations: {} });
  const everything = t.query('everything', { from, row: z.object({}), run: (db) => db.query('select') });
  const part = t.part({ uses: [everything as never], create: () => ({}) });
  expect(() => t.service(notes, [part])).toThrow('lists the query everything as a part or in "uses"');
});
