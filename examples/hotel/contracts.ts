import { contract, z } from 'tradewind';

const room = z.object({ roomId: z.string() });
export const stay = z.object({ bookingId: z.string(), roomId: z.string(), card: z.string() });
const hold = stay.omit({ card: true });

export const rooms = contract('rooms', {
  commands: { Add: room, Hold: hold, Release: hold },
  events: { Added: room, Held: hold, Refused: hold, Released: hold },
});

export const bookings = contract('bookings', {
  commands: { Charge: stay, Refund: hold },
  events: { Requested: hold, Confirmed: hold, Cancelled: hold, Charged: hold, Declined: hold, Refunded: hold },
});
