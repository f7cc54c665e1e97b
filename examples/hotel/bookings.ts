import { get, post, saga, service, view, worker, z } from 'tradewind';
import { bookings, rooms, stay } from './contracts.ts';

const booking = saga(bookings, 'booking', {
  input: stay,
  id: 'bookingId',
  started: bookings.Requested,
  confirmed: bookings.Confirmed,
  cancelled: bookings.Cancelled,
})
  .step(rooms.Hold, { done: rooms.Held, rejected: rooms.Refused })
  .undo(rooms.Release, { done: rooms.Released })
  .step(bookings.Charge, { done: bookings.Charged, rejected: bookings.Declined, timeout: '5s' })
  .undo(bookings.Refund, { done: bookings.Refunded });

// No money moves here. A real worker calls its bank through a port, with `context.key` as the idempotency key.
const charge = worker(bookings.Charge, {
  run: (stay) => (stay.card === 'expired' ? bookings.Declined(stay) : bookings.Charged(stay)),
});
const refund = worker(bookings.Refund, { run: (hold) => bookings.Refunded(hold) });

const status = view('status', {
  from: [bookings],
  row: z.object({ bookingId: z.string(), roomId: z.string(), status: z.enum(['pending', 'confirmed', 'cancelled']) }),
  key: 'bookingId',
  by: ['roomId', 'status'],
  on: {
    Requested: (_, hold) => ({ ...hold, status: 'pending' }),
    Confirmed: (_, hold) => ({ ...hold, status: 'confirmed' }),
    Cancelled: (_, hold) => ({ ...hold, status: 'cancelled' }),
  },
});

export default service(bookings, [
  charge,
  refund,
  booking,
  post('/bookings', booking),
  get('/bookings', status),
  get('/bookings/{bookingId}', status),
]);
