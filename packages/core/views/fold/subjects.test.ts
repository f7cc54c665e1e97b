import { expect, test } from '@jest/globals';
import { contract, id, personal, view, z } from 'tradewind';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { ViewTestBed } from '../conformance/test-bed.ts';

const guest = z.object({ guestId: id, name: personal(z.string(), { subject: 'guestId' }) });
const party = z.object({ partyId: id, guests: z.array(guest) });
const parties = contract('parties', { events: { Invited: party } });
type Guest = z.infer<typeof guest>;

const ADA = { guestId: 'ada', name: 'Ada Lovelace' };
const BOB = { guestId: 'bob', name: 'Bob Hope' };
const crowd = Array.from({ length: 11 }, (_, at) => ({ guestId: `g${at}`, name: `Guest ${at}` }));

/** Folds an invitation into a list of guests. */
function fold(
  handle: (listed: Guest[], invited: Guest[]) => Guest[],
  listed: Guest[],
  invited: Guest[],
  tenant?: string,
) {
  const lists = view('lists', {
    from: [parties],
    row: party,
    key: 'partyId',
    on: { Invited: (row, { partyId, guests }) => ({ partyId, guests: handle(row?.guests ?? [], guests) }) },
  });
  const data = { partyId: 'p1', guests: invited };
  const { envelope } = new ViewTestBed(new VirtualClock()).write('p1', parties.Invited, data, tenant ? { tenant } : {});
  return lists.evolve({ partyId: 'p1', guests: listed }, envelope)?.guests;
}

const append = (listed: Guest[], invited: Guest[]) => [...listed, ...invited];
const REFUSAL = 'guests.*.name depends on the personal data of somebody other than its subject guestId';

test.each([undefined, 'north'])(
  'a row may have the values of many people, each under its own subject (tenant %s)',
  (tenant) => {
    expect(fold(append, [ADA], [BOB], tenant)).toEqual([ADA, BOB]);
    expect(fold(append, [ADA], crowd, tenant)).toEqual([ADA, ...crowd]);
    const namesake = { ...BOB, name: ADA.name };
    expect(fold(append, [ADA], [namesake], tenant)).toEqual([ADA, namesake]);
  },
);

test.each<[string, Parameters<typeof fold>[0]]>([
  ["an event's value under another subject", (_, invited) => invited.map(({ name }) => ({ guestId: 'host', name }))],
  [
    "a stored value that moves to the event's subject",
    (listed) => listed.map(({ name }) => ({ guestId: 'bob', name })),
  ],
  [
    'a value that is made of two people',
    (listed) =>
      listed
        .map((each) => ({ ...each, name: `${each.name}!` }))
        .concat(listed.map(({ name }) => ({ ...BOB, name: `Friend of ${name}` }))),
  ],
])('a view is refused %s', (_, handle) => {
  expect(() => fold(handle, [ADA], [BOB])).toThrow(REFUSAL);
});

test("one copy is found among many people's values, whoever has it from whom", () => {
  for (const from of crowd.keys())
    for (const to of crowd.keys().filter((at) => at !== from)) {
      const copy = (_: Guest[], invited: Guest[]) => invited.with(to, { ...invited[to]!, name: invited[from]!.name });
      expect(() => fold(copy, [], crowd)).toThrow(REFUSAL);
    }
});
