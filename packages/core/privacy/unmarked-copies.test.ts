import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { aggregate, contract, id, personal, post, saga, service, z } from 'tradewind';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';

const plain = z.object({ guestId: id, name: z.string() });
const marked = plain.extend({ name: personal(z.string(), { subject: 'guestId' }) });
const stateless = { id: 'guestId', initial: {}, evolve: {} } as const;

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

test('an event that lacks the mark of its command is refused', () => {
  const guests = contract('guests', { commands: { Register: marked }, events: { Registered: plain } });
  const guest = aggregate(guests, 'guest', { ...stateless, decide: { Register: guests.Registered } });
  expect(() => service(guests, [guest])).toThrow(
    'name is personal in guests.Register, but name of guests.Registered is not',
  );
});

test('a name with two meanings, and a mark that may be null, are accepted', () => {
  const nullable = marked.extend({ name: z.union([marked.shape.name, z.null()]) });
  const guests = contract('guests', {
    commands: { Register: marked, AddDog: plain },
    events: { Registered: marked, DogAdded: plain },
  });
  const members = contract('members', { commands: { Join: marked }, events: { Joined: nullable } });
  const decide = { Register: guests.Registered, AddDog: guests.DogAdded };
  const declared = [
    service(guests, [aggregate(guests, 'guest', { ...stateless, decide })]),
    service(members, [aggregate(members, 'member', { ...stateless, decide: { Join: members.Joined } })]),
  ];
  expect(declared.map(({ name }) => name)).toEqual(['guests', 'members']);
});

test.each([
  [marked, plain, 'but name of mail.Greet is not'],
  [plain, marked, 'but name of the input of the saga stay is not'],
])("a saga's input and its command must agree on a mark (%#)", (input, Greet, refusal) => {
  const mail = contract('mail', { commands: { Greet }, events: { Greeted: z.object({ guestId: id }) } });
  const stays = contract('stays');
  const stay = saga(stays, 'stay', { input, id: 'guestId' }).step(mail.Greet, { done: mail.Greeted, mayStay: true });
  expect(() => service(stays, [stay])).toThrow(refusal);
});

test.each<[string, (data: { name: string; note: string }) => string, { name: string; note: string }, number]>([
  ['a copy is refused', ({ name }) => `Dear ${name.toUpperCase()}`, { name: 'Ada', note: '' }, 500],
  ['a constant that equals the value is stored', () => 'active', { name: 'Active', note: '' }, 200],
  ['what the guest has typed elsewhere is stored', ({ note }) => note, { name: 'Ada', note: 'I am Ada' }, 200],
])('in a field of another name, %s', async (_, toLabel, given, status) => {
  const guests = contract('guests', {
    commands: { Register: marked.extend({ note: z.string() }) },
    events: { Registered: z.object({ guestId: id, label: z.string() }) },
  });
  const guest = aggregate(guests, 'guest', {
    ...stateless,
    decide: { Register: (data) => guests.Registered({ guestId: data.guestId, label: toLabel(data) }) },
  });
  const replica = await bed.start(service(guests, [guest, post('/guests', guests.Register)]));
  const answer = await bed.request(replica, 'POST /guests', { body: { guestId: 'g', ...given } });
  expect([answer.status, bed.stored('guests').length]).toEqual([status, status === 200 ? 1 : 0]);
});
