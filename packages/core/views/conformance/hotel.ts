import { contract } from '@tradewind/messages/contract.ts';
import { versions } from '@tradewind/messages/versions.ts';
import { z } from 'zod';
import { view } from '../view.ts';

const booking = z.object({ bookingId: z.string() });
export const stay = booking.extend({ guestId: z.string(), roomId: z.string() });

export const bookings = contract('bookings', {
  events: { Requested: stay, Confirmed: booking, Cancelled: booking, Noted: booking },
});
export const billing = contract('billing', {
  events: {
    Charged: versions(booking.extend({ euros: z.int() })).next(booking.extend({ cents: z.int() }), (old) => ({
      bookingId: old.bookingId,
      cents: old.euros * 100,
    })),
    Cancelled: booking,
  },
});

export const status = view('status', {
  from: [bookings],
  row: stay.extend({ status: z.enum(['pending', 'confirmed']) }),
  key: 'bookingId',
  by: ['guestId', 'roomId'],
  on: {
    Requested: (_, requested) => ({ ...requested, status: 'pending' }),
    Confirmed: (row) => row && { ...row, status: 'confirmed' },
    Cancelled: () => undefined,
  },
});

/** A test view that sums all charges in one row, so that a lost or doubled event shows. */
export function takings(worth: (cents: number) => number = (cents) => cents, version = 1) {
  // No print sees into a bound function, so a release with another one starts on the same rows.
  const worthOf = worth.bind(undefined);
  return view('takings', {
    from: [billing],
    row: z.object({ cents: z.int() }),
    key: () => 'all',
    version,
    on: { Charged: (row, { cents }) => ({ cents: (row?.cents ?? 0) + worthOf(cents) }) },
  });
}
