import { invariant, system } from 'tradewind';
import { bookings, rooms } from './contracts.ts';

const roomsAreHeld = invariant('a booking holds its room if, and only if, it is confirmed', {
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

const oneGuestARoom = invariant('a room is held by one booking at a time', {
  from: [rooms],
  key: 'roomId',
  initial: 0,
  on: { Held: (holds) => holds + 1, Released: (holds) => holds - 1 },
  holds: (holds) => holds <= 1 || `${holds} bookings hold it`,
  always: true,
});

export default system('hotel', {
  services: ['./rooms.ts', './bookings.ts'],
  invariants: [roomsAreHeld, oneGuestARoom],
  workload: './workload.ts',
});
