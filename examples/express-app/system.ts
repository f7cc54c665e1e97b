import { aggregate, contract, get, post, saga, service, system, view, z } from 'tradewind';

const room = z.object({ roomId: z.string() });
const stay = z.object({ bookingId: z.string(), roomId: z.string(), guestId: z.string() });

export const rooms = contract('rooms', {
  commands: { Add: room, Hold: stay, Release: stay },
  events: { Added: room, Held: stay, Refused: stay, Released: stay },
});
const bookings = contract('bookings', { events: { Requested: stay, Confirmed: stay, Cancelled: stay } });

const roomState = aggregate(rooms, 'room', {
  id: 'roomId',
  initial: { exists: false, taken: false },
  decide: {
    Add: (added, { exists }) => (exists ? [] : rooms.Added(added)),
    Hold: (hold, { exists, taken }) => (exists && !taken ? rooms.Held(hold) : rooms.Refused(hold)),
    Release: (hold) => rooms.Released(hold),
  },
  evolve: {
    Added: (state) => ({ ...state, exists: true }),
    Held: (state) => ({ ...state, taken: true }),
    Released: (state) => ({ ...state, taken: false }),
  },
});

export const booking = saga(bookings, 'booking', {
  input: stay,
  id: 'bookingId',
  started: bookings.Requested,
  confirmed: bookings.Confirmed,
  cancelled: bookings.Cancelled,
})
  .step(rooms.Hold, { done: rooms.Held, rejected: rooms.Refused })
  .undo(rooms.Release, { done: rooms.Released });

export const status = view('status', {
  from: [bookings],
  row: stay.extend({ status: z.enum(['pending', 'confirmed', 'cancelled']) }),
  key: 'bookingId',
  by: ['guestId', 'status'],
  on: {
    Requested: (_, event) => ({ ...event, status: 'pending' }),
    Confirmed: (_, event) => ({ ...event, status: 'confirmed' }),
    Cancelled: (_, event) => ({ ...event, status: 'cancelled' }),
  },
});

export default system('hotel', {
  services: [
    service(rooms, [roomState, post('/rooms', rooms.Add)]),
    service(bookings, [
      post('/bookings', booking, { owner: 'guestId', takes: ['bookingId', 'roomId'] }),
      get('/bookings', status, { owner: 'guestId', shows: 'all' }),
      get('/bookings/{bookingId}', status, { owner: 'guestId', shows: 'all' }),
    ]),
  ],
});
