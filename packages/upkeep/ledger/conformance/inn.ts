import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { post } from '@tradewind/core/routes/post.ts';
import { saga } from '@tradewind/core/sagas/saga.ts';
import { service } from '@tradewind/core/services/service.ts';
import { assembleSystem, system, type System, type SystemInvariant } from '@tradewind/core/systems/system.ts';
import { view } from '@tradewind/core/views/view.ts';
import { worker } from '@tradewind/core/workers/worker.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { invariant } from '../invariant.ts';

const stay = z.object({ bookingId: z.string(), roomId: z.string() });
const ofRoom = stay.pick({ roomId: true });

export const rooms = contract('rooms', {
  commands: { Hold: stay, Release: stay, Clean: ofRoom, Air: ofRoom },
  events: { Held: stay, Refused: stay, Released: stay, Cleaned: ofRoom, Aired: ofRoom },
});
export const billing = contract('billing', { commands: { Charge: stay }, events: { Charged: stay, Declined: stay } });
export const bookings = contract('bookings', { events: { Confirmed: stay, Cancelled: stay } });

export const roomService = service(rooms, [
  aggregate(rooms, 'room', {
    id: 'roomId',
    initial: { taken: false },
    decide: {
      Hold: (given, { taken }) => (taken ? rooms.Refused(given) : rooms.Held(given)),
      Release: (given) => rooms.Released(given),
      Clean: (given) => rooms.Cleaned(given),
      Air: (given) => rooms.Aired(given),
    },
    evolve: { Held: () => ({ taken: true }), Released: () => ({ taken: false }) },
  }),
  post('/rooms/{roomId}/cleanings', rooms.Clean),
]);

/** A billing service that declines the bookings whose id starts with `poor`. */
export const billingService = service(billing, [
  worker(billing.Charge, {
    run: (given) => (given.bookingId.startsWith('poor') ? billing.Declined(given) : billing.Charged(given)),
  }),
]);

const booking = saga(bookings, 'booking', {
  input: stay,
  id: 'bookingId',
  confirmed: bookings.Confirmed,
  cancelled: (given) => bookings.Cancelled(given),
})
  .step(rooms.Hold, { done: rooms.Held, rejected: rooms.Refused })
  .undo(rooms.Release, { done: rooms.Released })
  .step(billing.Charge, { done: billing.Charged, rejected: billing.Declined, mayStay: true });

/** A saga that airs a room one day after it was cleaned. */
const airing = saga(bookings, 'airing', { input: ofRoom, id: 'roomId' })
  .startOn(rooms.Cleaned, (room) => room)
  .wait('24h')
  .step(rooms.Air, { done: rooms.Aired, mayStay: true });

export const bookingService = service(bookings, [booking, airing, post('/bookings', booking)]);

/** A view whose row depends on the order of two topics, and that fails on the room `haunted`. */
export const latest = view('latest', {
  from: [rooms, billing],
  row: z.object({ last: z.string(), events: z.int() }),
  key: 'bookingId',
  on: {
    Held(row, { roomId }) {
      if (roomId === 'haunted') throw new Error('boo');
      return { last: 'held', events: (row?.events ?? 0) + 1 };
    },
    Charged: (row) => ({ last: 'charged', events: (row?.events ?? 0) + 1 }),
    Declined: (row) => ({ last: 'declined', events: (row?.events ?? 0) + 1 }),
    Released: (row) => ({ last: 'released', events: (row?.events ?? 0) + 1 }),
  },
});

export const deskService = service(contract('desk'), [latest]);

export const onlyConfirmedHold = invariant('only confirmed bookings hold rooms', {
  from: [rooms, bookings],
  key: 'bookingId',
  initial: { held: false, confirmed: false },
  on: {
    Held: (state) => ({ ...state, held: true }),
    Released: (state) => ({ ...state, held: false }),
    Confirmed: (state) => ({ ...state, confirmed: true }),
  },
  holds: ({ held, confirmed }) => held === confirmed,
});

export const services = [roomService, billingService, bookingService, deskService];

/** A small sample system with every feature that the general invariants check. */
export function inn(...invariants: SystemInvariant[]): System {
  return assembleSystem(system('inn', { services, invariants }), services);
}
