import { contract, id, personal, z } from 'tradewind';

/** Each venue is a tenant, which has its own shows, customers and money. */
export const venues = { tenants: true } as const;

const cents = z.int().min(0);
const show = z.object({ showId: id, startsAt: z.iso.datetime(), price: cents });
export const announcement = show.extend({ title: z.string().max(200) });
export const seat = z.object({ showId: id, seat: z.int().min(1) });
const hold = seat.extend({ orderId: id });
/** `card` is a payment provider's token for a card, never its number. */
export const payer = z.object({ customerId: id, card: z.string() });
const payment = z.object({ paymentId: id, amount: cents });
const order = z.object({ orderId: id, customerId: id });
export const reminder = order.extend(show.omit({ price: true }).shape);
const share = z.object({ showId: id, amount: cents });
const till = z.object({ tillId: id });
const member = payer.omit({ card: true });
const person = z.object({
  customerId: id,
  name: personal(z.string().min(1).max(200), { subject: 'customerId' }),
  email: personal(z.email().max(254), { subject: 'customerId', erased: 'erased@example.invalid' }),
});
const naming = person.omit({ email: true });
const address = person.omit({ name: true });

export const customers = contract('customers', {
  commands: { SignUp: person, Rename: naming, ChangeEmail: address },
  events: { SignedUp: person, Renamed: naming, EmailChanged: address },
});

export const shows = contract('shows', {
  commands: { Announce: announcement, Hold: hold, Release: hold },
  events: { Announced: announcement, Held: hold.extend(show.shape), Refused: hold, Released: hold },
  questions: { Title: { question: z.object({ showId: id }), answer: z.string() } },
});

export const billing = contract('billing', {
  commands: {
    Charge: payment.extend(payer.shape),
    Refund: payment,
    Credit: till.extend(share.shape),
    Empty: till,
    Transfer: share,
  },
  events: {
    Charged: payment,
    Declined: payment,
    Refunded: payment,
    Opened: till,
    Credited: share,
    Emptied: z.object({ shares: z.array(share) }),
    Transferred: share,
  },
});

export const sales = contract('sales', {
  commands: { Remind: reminder, Subscribe: payer, Unsubscribe: member },
  events: {
    Confirmed: order,
    Cancelled: order.extend({ reason: z.string() }),
    Reminded: reminder,
    Subscribed: payer,
    Unsubscribed: member,
  },
});
