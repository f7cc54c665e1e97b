import { afterEach, expect, test } from '@jest/globals';
import { selectAttribute } from '@tradewind/messages/stored-envelope.ts';
import type { RunningSystem } from '@tradewind/run/serve/run-system.ts';
import pg from 'pg';
import { aggregate, contract, post, Refusal, saga, service, system, worker, z } from 'tradewind';
import { OneDatabaseBed } from '../../../test/harness/one-database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { assembleSystem } from '../systems/system.ts';

const trip = z.object({ tripId: z.string(), seatId: z.string(), card: z.string() });
const seats = contract('seats', {
  commands: { Hold: trip, Name: trip, Release: trip },
  events: { Held: trip, Taken: trip, Named: trip, Released: trip, Recalled: trip },
});
const trips = contract('trips', { commands: { Pay: trip }, events: { Paid: trip, Declined: trip, Confirmed: trip } });

const calls: string[] = [];
const seat = aggregate(seats, 'seat', {
  id: 'seatId',
  initial: { isHeld: false },
  decide: {
    Hold(held, { isHeld }) {
      if (held.card === 'crashing' && calls.push('crash') < 3) throw new Error('a bug');
      if (held.card === 'refused') throw new Refusal('card-refused', 'Not with this card.');
      if (held.card === 'recalled') return [seats.Recalled(held), seats.Held(held)];
      return isHeld ? seats.Taken(held) : seats.Held(held);
    },
    Name: (named, { isHeld }) => (isHeld ? seats.Named(named) : seats.Taken(named)),
    Release: (released) => seats.Released(released),
  },
  evolve: { Held: () => ({ isHeld: true }), Released: () => ({ isHeld: false }) },
});
const pay = worker(trips.Pay, {
  run: async (paid) => (calls.push(paid.tripId), paid.card === 'expired' ? trips.Declined(paid) : trips.Paid(paid)),
});
const holding = (name: string) =>
  saga(trips, name, { input: trip, id: 'tripId', confirmed: trips.Confirmed })
    .step(seats.Hold, { done: seats.Held, rejected: seats.Taken })
    .undo(seats.Release, { done: seats.Released });
const booking = holding('booking')
  .step(seats.Name, { done: seats.Named, rejected: seats.Taken, mayStay: true })
  .step(trips.Pay, { done: trips.Paid, rejected: trips.Declined, mayStay: true });
const option = holding('option').cancelOn(seats.Recalled, ({ tripId }) => ({ id: tripId, reason: 'recalled' }));
const services = [service(seats, [seat]), service(trips, [pay, post('/bookings', booking), post('/options', option)])];
const travel = assembleSystem(system('travel', { services }), services);

const closing: (() => Promise<void>)[] = [];
afterEach(async () => {
  calls.length = 0;
  for (const close of closing.splice(0).reverse()) await close();
});

async function serve(count: number, env: Record<string, string> = {}) {
  const bed = await OneDatabaseBed.open();
  const admin = new pg.Client(bed.url);
  closing.push(
    () => bed.close(),
    () => admin.end(),
  );
  await admin.connect();
  const processes: RunningSystem[] = [];
  while (processes.length < count) processes.push(await bed.serve(travel, env));
  const select = async (text: string) => (await admin.query({ text, rowMode: 'array' })).rows;
  let turn = 0;
  const start = async (tripId: string, { seatId = tripId, card = 'visa', path = '/bookings' } = {}) =>
    (await bed.request(processes[turn++ % count]!, `POST ${path}`, { tripId, seatId, card }, tripId)).status;
  const settle = async () => {
    await waitUntil(
      'all sagas have ended',
      async () => (await select('select from tradewind_trips.timers')).length === 0,
    );
    expect(await bed.checkLedger(travel)).toMatchObject({ holds: true });
  };
  const confirmed = async () =>
    (
      await select(`select stream from tradewind_trips.events where envelope ->> 'type' ~ 'trips.confirmed' order by 1`)
    ).flat();
  return { select, start, settle, confirmed };
}

const STABLE = (['source', 'correlationid', 'authtype', 'authid'] as const).map(
  (name) => `'${name}', ${selectAttribute(name)}`,
);
/** Selects the events and the receipts of both stores, without what differs from run to run. */
const STORED = ['seats', 'trips']
  .flatMap((name) => [
    `select concat(stream, '@', version), (envelope::jsonb - '{_,causationid,taken}'::text[])
       || jsonb_build_object('command', substring(${selectAttribute('causationid')} from '^trips.*'), ${STABLE.join()}) from tradewind_${name}.events`,
    `select name, data::jsonb || jsonb_build_object('revision', revision) from tradewind_${name}.levels where name like 'receipt:%'`,
  ])
  .join(' union all ');
const commitsOf = (id: string) => `
  select count(distinct xmin::text)::int from (
    select xmin, envelope from tradewind_seats.events union all select xmin, envelope from tradewind_trips.events) as events
  where ${selectAttribute('correlationid')} = '${id}'`;

test('two processes store the same events and receipts with shared commits as step by step, in two commits', async () => {
  const play = async (SHARED_COMMITS: string) => {
    const { select, start, settle } = await serve(2, { SHARED_COMMITS });
    for (const card of ['visa', 'expired', 'refused']) expect(await start(card, { card })).toBe(202);
    await settle();
    for (const id of ['late', 'late', 'visa']) await start(id, { seatId: 'visa' });
    await settle();
    const stored = await select(`${STORED} order by 1`);
    return { stored, calls: calls.splice(0).sort(), commits: (await select(commitsOf('visa'))).flat() };
  };
  const [shared, stepwise] = [await play('on'), await play('off')];
  expect(shared.stored).toEqual(stepwise.stored);
  expect([shared.calls, stepwise.calls]).toEqual(Array(2).fill(['expired', 'visa']));
  expect([shared.commits, stepwise.commits]).toEqual([[2], [7]]);
}, 60_000);

test('of many sagas in two processes that want one aggregate, one gets it', async () => {
  const { start, settle, confirmed } = await serve(2);
  await Promise.all(Array.from({ length: 40 }, (_, n) => start(`t${n}`, { seatId: 'hot' })));
  await settle();
  expect((await confirmed()).map((stream) => String(stream).replace('booking-', ''))).toEqual(calls);
  expect(calls).toHaveLength(1);
}, 60_000);

test('a step that cannot share the commit fails no start, and follows by queue and log', async () => {
  const { select, start, settle, confirmed } = await serve(1);
  expect(await start('crashing', { card: 'crashing' })).toBe(202);
  // The event that cancels this saga precedes the answer in their stream.
  expect(await start('recalled', { card: 'recalled', path: '/options' })).toBe(202);
  await settle();
  await select('begin; lock table tradewind_seats.events');
  expect(await start('locked')).toBe(202);
  await select('commit');
  await settle();
  expect(await confirmed()).toEqual(['booking-crashing', 'booking-locked']);
}, 60_000);
