import { get, post, saga, service, view, worker, z } from 'tradewind';
import { bank } from './bank.ts';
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
  .step(bookings.Charge, { done: bookings.Charged, rejected: bookings.Declined })
  .undo(bookings.Refund, { done: bookings.Refunded });

const charge = worker(bookings.Charge, {
  uses: [bank],
  async run({ bookingId, roomId, card }, { use, key }) {
    const accepted = await use(bank).charge({ key, bookingId, card });
    return (accepted ? bookings.Charged : bookings.Declined)({ bookingId, roomId });
  },
});

const refund = worker(bookings.Refund, {
  uses: [bank],
  async run(hold, { use, undoes }) {
    if (undoes) await use(bank).refund(undoes);
    return bookings.Refunded(hold);
  },
});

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
  post('/bookings/{bookingId}/cancel', booking.cancel),
  get('/bookings', status),
  get('/bookings/{bookingId}', status),
]);
