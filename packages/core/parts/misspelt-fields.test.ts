import { expect, test } from '@jest/globals';
import * as t from 'tradewind';
import { z } from 'tradewind';

const member = z.object({ memberId: t.id });
const club = t.contract('club', {
  commands: { Join: member, Import: z.looseObject({}) },
  events: { Joined: member, Opened: z.object({}) },
});
const rooms = t.contract('rooms', { commands: { Book: member, Clean: z.object({}) } });
const run = () => undefined;
const joining = () => t.saga(club, 'joining', { input: member, id: 'memberId' });
const inlet = { id: () => '1', handle: run };

// The fields below are wrong on purpose, as Node.js would run them.
const loose = t as object as Record<string, (...given: unknown[]) => never>;

/** Each option that names a field of messages, as a function from that field to its declaration. */
const declarations: Record<string, (field: never) => unknown> = {
  'the key of a wait': (key) => joining().waitFor(club.Joined, { key }),
  'the key of a step': (key) => joining().step(club.Join, { done: club.Joined, key, mayStay: true }),
  'the key of an undo': (key) =>
    joining().step(club.Join, { done: club.Joined }).undo(club.Join, { name: 'leave', done: club.Joined, key }),
  'the key of limits': (by) => t.worker(club.Join, { run, limits: { each: { by, atOnce: 1 } } }),
  "the key of a reaction's limits": (by) => t.on(club.Joined).run(run, { limits: { each: { by, atOnce: 1 } } }),
  "the key of a program's limits": (by) => t.remote(rooms, { limits: { each: { by, atOnce: 1 } } }),
  'the key of a view': (key) => loose.view!('members', { from: [club], row: member, key, on: { Joined: run } }),
  'the key of an invariant': (key) =>
    loose.invariant!('holds', { from: [club], key, initial: 0, on: { Joined: run }, holds: run }),
  'the key of a webhook': (key) =>
    loose.webhook!(club, 'hook', { ...inlet, path: '/hook', headers: [], verify: run, key }),
  'the key of a source': (key) => loose.source!(club, 'scans', { ...inlet, record: member, key }),
  'the correlation of an aggregate': (correlatedBy) =>
    t.aggregate(club, 'member', {
      id: 'memberId',
      initial: {},
      decide: { Join: club.Joined },
      evolve: {},
      correlatedBy,
    }),
};

test.each(Object.entries(declarations))(
  '%s is refused if it is misspelt, with the field that is meant',
  (_, declare) => {
    expect(() => declare('memberID' as never)).toThrow(/is memberID, which .* Did you mean memberId\?/);
    expect(() => declare('memberId' as never)).not.toThrow();
  },
);

test('a wait for several events needs its key in each', () => {
  const wait = () => joining().waitFor([club.Joined, club.Opened], { key: 'memberId' as never });
  expect(wait).toThrow('is memberId, which club.Opened lacks.');
});

test('the tenant is a key of limits without being a field, and a loose schema may have any field', () => {
  expect(() => t.worker(club.Join, { run, limits: { each: { by: 'tenant', atOnce: 1 } } })).not.toThrow();
  expect(() => t.worker(club.Import, { run, limits: { each: { by: 'any' as never, atOnce: 1 } } })).not.toThrow();
});
