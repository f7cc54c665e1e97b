import { describe, expect, test } from '@jest/globals';
import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { saga } from '@tradewind/core/sagas/saga.ts';
import { view } from '@tradewind/core/views/view.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { z } from 'zod';
import { given } from './given.ts';

const seat = z.object({ seatId: z.string() });
const claim = seat.extend({ tripId: z.string().min(1) });
const seats = contract('seats', {
  commands: { Hold: claim, Release: claim, Inspect: seat, Clean: seat },
  events: { Held: claim, Refused: claim, Released: claim, Inspected: seat.extend({ at: z.int() }) },
});
const cars = contract('cars', { commands: { Rent: claim }, events: { Held: claim } });
const trips = contract('trips', {
  commands: { Pay: claim },
  events: { Asked: claim, Paid: claim, Signed: claim, Withdrawn: claim, Confirmed: claim, Cancelled: claim },
});
const mine = { seatId: 's1', tripId: 't1' };
const theirs = { seatId: 's1', tripId: 't2' };

describe('an aggregate', () => {
  const place = aggregate(seats, 'seat', {
    id: 'seatId',
    initial: { heldBy: [] as string[] },
    decide: {
      Hold: (hold, { heldBy }) => (heldBy.length > 0 ? seats.Refused(hold) : seats.Held(hold)),
      Release(hold, { heldBy }) {
        if (!heldBy.includes(hold.tripId)) throw new Refusal('not-held', 'The trip has no such seat.');
        return seats.Released(hold);
      },
      Inspect: (which, _, { now }) => seats.Inspected({ ...which, at: now }),
    },
    evolve: {
      Held: (_, { tripId }) => ({ heldBy: [tripId] }),
      Released(state) {
        state.heldBy.pop();
        return state;
      },
    },
  });

  test('each command is decided on the events before it, and a scenario can be used again', () => {
    const held = given(place).when(seats.Hold(mine)).thenEvents(seats.Held(mine));
    held.when(seats.Hold(theirs)).thenEvents(seats.Refused(theirs));
    held
      .when(seats.Release(theirs))
      .thenRefused('not-held')
      .thenRefused()
      .thenState({ heldBy: ['t1'] });
    expect(held.thenEvents(seats.Held(mine)).state.heldBy).toEqual(['t1']);
  });

  test('decide gets the time of the test, and fields that a schema lacks do not count', () => {
    const wider = { ...mine, at: 1_000 };
    given(place).when(seats.Inspect(mine), { now: '1970-01-01T00:00:01Z' }).thenEvents(seats.Inspected(wider));
  });

  test('a failure tells the scenario and the difference, and points at the test', () => {
    const failing = () => given(place, seats.Held(mine)).when(seats.Hold(theirs)).thenEvents(seats.Refused(mine));
    expect(failing).toThrow(
      expect.objectContaining({
        stack: expect.stringMatching(/\n\n +at .*given\.test\.ts/),
        message: `the aggregate seat decided on other events

  given     Held { seatId: 's1', tripId: 't1' }
  when      Hold { seatId: 's1', tripId: 't2' }
  expected  Refused { seatId: 's1', tripId: 't1' }
  but got   Refused { seatId: 's1', tripId: 't2' }
  differs   at Refused.tripId: expected 't1', got 't2'
`,
      }),
    );
  });

  test.each<[string, () => unknown]>([
    ['expected 0, got 1', () => given(place).when(seats.Hold(mine)).thenEvents()],
    ['expected Refused, got Held', () => given(place).when(seats.Hold(mine)).thenEvents(seats.Refused(mine))],
    ['the refusal not-held: The trip', () => given(place).when(seats.Release(mine)).thenEvents()],
    ['refused with another code', () => given(place).when(seats.Release(mine)).thenRefused('gone')],
    ['did not refuse', () => given(place).when(seats.Hold(mine)).thenRefused()],
    ["at state.heldBy.0: expected undefined, got 't1'", () => given(place, seats.Held(mine)).thenState({ heldBy: [] })],
    ['no command yet', () => given(place).thenEvents()],
    ['tripId: Too small', () => given(place).when(seats.Hold({ ...mine, tripId: '' }))],
    ["'s2' needs a scenario of its own", () => given(place, seats.Held(mine)).when(seats.Inspect({ seatId: 's2' }))],
    ['evolve must return a new state', () => given(place, seats.Held(mine)).when(seats.Release(mine))],
    ['which is no time', () => given(place).when(seats.Inspect(mine), { now: 'noon' })],
    // @ts-expect-error The aggregate does not decide this command.
    ['does not decide Clean', () => given(place).when(seats.Clean(mine))],
    // @ts-expect-error The event is of another contract.
    ['Paid, no event of seats', () => given(place, trips.Paid(mine))],
    // @ts-expect-error The state has another type.
    ['has another state', () => given(place).thenState({ heldBy: 7 })],
    // @ts-expect-error A contract is neither.
    ['an aggregate, a saga, a view or another', () => given(seats)],
  ])('it fails with "%s"', (says, scenario) => expect(scenario).toThrow(says));
});

describe('a saga', () => {
  const begun = saga(trips, 'trip', {
    input: claim,
    id: 'tripId',
    confirmed: trips.Confirmed,
    cancelled: trips.Cancelled,
  })
    .step(seats.Hold, { done: seats.Held, rejected: seats.Refused })
    .undo(seats.Release, { done: seats.Released });
  const trip = begun.step(trips.Pay, { done: trips.Paid, timeout: '5s', attempts: 2, mayStay: true });
  const paying = given(trip, mine, seats.Held(mine));

  test('each answer leads to the next command, and the last one confirms', () => {
    given(trip)
      .thenStatus('absent')
      .whenStarted(mine)
      .thenSent(seats.Hold(mine))
      .when(seats.Held(mine))
      .thenSent(trips.Pay(mine))
      .thenPublished()
      .when(trips.Paid(mine))
      .thenSent()
      .thenPublished(trips.Confirmed(mine))
      .thenConfirmed()
      .thenStatus('ended');
  });

  test('a step without an answer is sent again after its timeout, then undone; a late answer changes nothing', () => {
    paying
      .whenTimePasses('4999ms')
      .thenSent()
      .whenTimePasses('1ms')
      .thenSent(trips.Pay(mine))
      .whenTimePasses('5s')
      .thenSent(seats.Release(mine))
      .thenCancelled('step-timed-out')
      .when(trips.Paid(mine))
      .thenWaitsFor('release')
      .whenNothingToDo(seats.Release)
      .thenStatus('ended');
  });

  test('only a step that declares a limit gives up', () => {
    given(trip, mine)
      .whenTimePasses('1d')
      .thenWaitsFor('hold')
      .when(seats.Held(mine))
      .whenTimePasses('10s')
      .thenCancelled('step-timed-out');
  });

  test('a refused compensation waits for an operator', () => {
    paying
      .whenCancelled()
      .thenPublished(trips.Cancelled(mine))
      .whenRefused(seats.Release)
      .thenStatus('compensation-failed')
      .whenTimePasses('2d')
      .thenSent()
      .whenResumed()
      .thenSent(seats.Release(mine))
      .when(seats.Released(mine))
      .thenCancelled('requested')
      .thenStatus('ended');
  });

  test('events start it, go on with it and cancel it, if they name it', () => {
    const signing = begun
      .waitFor(trips.Signed, { key: 'tripId' })
      .wait('30d')
      .startOn(trips.Asked, (asked) => asked)
      .cancelOn(trips.Withdrawn, ({ tripId }) => ({ id: tripId, reason: 'withdrawn' }));
    const waiting = given(signing).when(trips.Asked(mine)).when(seats.Held(mine)).whenTimePasses('3d');
    waiting.when(trips.Signed(theirs)).when(trips.Withdrawn(theirs)).thenWaitsFor('signed');
    waiting.when(trips.Withdrawn(mine)).thenCancelled('withdrawn');
    waiting.when(trips.Signed(mine)).whenTimePasses('29d').thenWaitsFor('wait').whenTimePasses('1d').thenConfirmed();
  });

  test('an answer that two steps wait for needs the name of its step', () => {
    const both = given(begun.step(cars.Rent, { done: cars.Held, alongside: true, mayStay: true }), mine);
    expect(() => both.when(cars.Held(mine))).toThrow("waits for Held in hold and rent: add { step: 'hold' }");
    both.when(cars.Held(mine), { step: 'rent' }).thenWaitsFor('hold').when(seats.Held(mine)).thenConfirmed();
  });

  test('a failure tells what the saga got and what it did', () => {
    expect(() => paying.whenRefused(trips.Pay, { detail: 'no funds' }).thenConfirmed()).toThrow(
      `the saga trip is not confirmed

  when      it starts with { seatId: 's1', tripId: 't1' }
              sends Hold { seatId: 's1', tripId: 't1' }
  when      Held { seatId: 's1', tripId: 't1' }
              sends Pay { seatId: 's1', tripId: 't1' }
  when      Pay is refused
              publishes Cancelled { seatId: 's1', tripId: 't1' }
              sends Release { seatId: 's1', tripId: 't1' }
  expected  confirmed
  but got   compensating, cancelled for pay-rejected (no funds), waiting for release
`,
    );
  });

  test.each<[string, () => unknown]>([
    ['sent other commands', () => paying.thenSent(trips.Pay(theirs))],
    ['published other events', () => paying.thenPublished(trips.Confirmed(mine))],
    ['is not cancelled', () => paying.thenCancelled()],
    ['for another reason', () => paying.whenCancelled().thenCancelled('late')],
    ['has another status', () => paying.thenStatus('ended')],
    ['waits for other steps', () => paying.thenWaitsFor()],
    ['does not read Signed', () => paying.when(trips.Signed(mine))],
    ['has sent no command whose answer is Released', () => paying.when(seats.Released(mine))],
    ['has not sent Release', () => paying.whenRefused(seats.Release)],
    ['has started already', () => paying.whenStarted(mine)],
    ['has not started', () => given(trip).whenTimePasses('1s')],
    // @ts-expect-error The input lacks a field.
    ['does not fit its input', () => given(trip, { seatId: 's1' })],
  ])('it fails with "%s"', (says, scenario) => expect(scenario).toThrow(says));
});

describe('a view', () => {
  const held = view('held', {
    from: [seats, cars],
    row: z.object({ tripId: z.string(), has: z.array(z.string()) }),
    key: 'tripId',
    on: {
      'seats.Held': (row, { tripId }) => ({ tripId, has: [...(row?.has ?? []), 'seat'] }),
      'cars.Held': (row, { tripId }) => ({ tripId, has: [...(row?.has ?? []), 'car'] }),
      Released: () => undefined,
    },
  });
  const both = given(held, seats.Refused(mine))
    .when(cars.Held(mine), { from: cars })
    .when(seats.Held(mine), { from: seats });

  test('a handler of a view that appends gets no row, and the newest entry is checked', () => {
    const trail = view('trail', {
      from: [seats],
      row: z.object({ tripId: z.string(), isFirst: z.boolean() }),
      key: 'tripId',
      appends: true,
      on: { Held: (row, { tripId }) => ({ tripId, isFirst: row === undefined }), Released: () => undefined },
    });
    const twice = given(trail, seats.Held(mine), seats.Held(mine));
    twice.thenRow('t1', { tripId: 't1', isFirst: true });
    twice.when(seats.Released(mine)).thenRow('t1', { tripId: 't1', isFirst: true });
  });

  test('events make, change and delete the row with their key', () => {
    both.thenRow('t1', { tripId: 't1', has: ['car', 'seat'] }).thenRow('t2', undefined);
    both.when(seats.Released(mine)).thenRow('t1', undefined);
  });

  test.each<[string, () => unknown]>([
    ["at row.has.1: expected undefined, got 'seat'", () => both.thenRow('t1', { tripId: 't1', has: ['car'] })],
    ['skipped   Refused', () => both.thenRow('t1', undefined)],
    ['reads Held of two services', () => given(held, cars.Held(mine))],
    // @ts-expect-error The row lacks a field.
    ['has another row for t2', () => both.thenRow('t2', { tripId: 't2' })],
  ])('it fails with "%s"', (says, scenario) => expect(scenario).toThrow(says));
});

test("an event goes to the step that waits for it, although a retired step has another contract's event of that name", () => {
  const order = z.object({ orderId: z.string() });
  const restaurants = contract('restaurants', { events: { Accepted: order } });
  const kitchen = contract('kitchen', { events: { Accepted: order } });
  const ordering = saga(contract('orders'), 'order', { input: order, id: 'orderId' })
    .waitFor(restaurants.Accepted, { key: 'orderId', timeout: '5m', retired: true })
    .waitFor(kitchen.Accepted, { name: 'kitchen', key: 'orderId', timeout: '5m' });
  const accepted = given(ordering, { orderId: 'o1' }).when(kitchen.Accepted({ orderId: 'o1' }));
  expect(() => accepted.thenConfirmed()).not.toThrow();
});
