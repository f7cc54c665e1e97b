import { expect, test } from '@jest/globals';
import { aggregate } from '@tradewind/declaration/parts/aggregate.ts';
import { post } from '@tradewind/declaration/routes/post.ts';
import { service } from '@tradewind/declaration/service.ts';
import { assembleSystem, system } from '@tradewind/declaration/system.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { personal } from '@tradewind/messages/personal.ts';
import { z } from 'zod';
import { toSimulated } from '../simulated-system.ts';
import { rehearse } from './rehearse.ts';

const guest = z.object({ guestId: z.string(), name: personal(z.string(), { subject: 'guestId' }), nights: z.int() });
const guests = contract('guests', { commands: { Register: guest }, events: { Registered: guest } });

function innWith(fold: (data: z.infer<typeof guest>) => object, name = 'guest') {
  const part = aggregate(guests, name, {
    id: 'guestId',
    initial: {},
    decide: { Register: guests.Registered },
    evolve: { Registered: (_, data) => fold(data) },
  });
  const services = [service(guests, [part, post('/guests', guests.Register)])];
  return toSimulated(assembleSystem(system('inn', { services }), services), undefined);
}

/** Rehearses on one guest whose name is stored in clear, as before a field is marked, and on one whose name is sealed. */
async function findingsOf(next: ReturnType<typeof innWith>, old = innWith(({ name, nights }) => ({ name, nights }))) {
  const stored = Object.entries({ ada: 'Ada Lovelace', bob: { $sealed: 'c2VjcmV0' } }).map(([guestId, name]) => ({
    type: 'tradewind.guests.registered.v1',
    subject: `guest-${guestId}`,
    data: { guestId, name, nights: 2 },
  }));
  const store = { events: () => stored, timers: () => [] } as never;
  const options = { data: new Map([['guests', store]]), sagas: 1, now: 0, onProgress: () => undefined };
  return (await rehearse({ ...options, versions: { old, new: next } })).findings;
}

test('a difference shows no personal value, in clear or sealed', async () => {
  const findings = await findingsOf(innWith(({ name, nights }) => ({ name: `Dear ${name}`, nights })));
  expect(findings).toMatchObject([{ level: 'difference', what: 'name has another value', count: 2 }]);
  expect(findings[0]?.examples.map(({ detail }) => detail)).toEqual(Array(2).fill("'[erased]' → 'Dear [erased]'"));
});

test('an error of the new version is a difference, and shows no personal value either', async () => {
  const findings = await findingsOf(
    innWith(({ name }) => {
      throw new Error(`no room for ${name}`);
    }),
  );
  expect(findings).toMatchObject([{ level: 'difference', what: 'the new version throws', count: 2 }]);
  expect(findings[0]?.examples[0]).toEqual({
    id: 'guest-ada',
    detail: expect.stringMatching(/no room for \[erased\]$/),
  });
});

test('what both versions throw on does not pass as equal', async () => {
  const both = innWith(({ name }) => ({ family: name.split(' ')[1]!.trim() }));
  expect(await findingsOf(both, both)).toMatchObject([
    { level: 'difference', what: 'both versions throw, so they are not compared', count: 2 },
  ]);
});

test('an aggregate that is renamed without its former name has lost its data', async () => {
  expect(await findingsOf(innWith(({ name, nights }) => ({ name, nights }), 'visitor'))).toMatchObject([
    { level: 'difference', subject: 'the aggregate guests.guest', what: 'the new version does not have it', count: 2 },
  ]);
});

test('a field that a state gains or loses is a note', async () => {
  expect(await findingsOf(innWith(({ name }) => ({ name, isNew: true })))).toMatchObject([
    { level: 'note', what: 'the field nights is removed' },
    { level: 'note', what: 'the field isNew is added' },
  ]);
});
