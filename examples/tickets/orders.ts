import { id, saga, z, type DataOf } from 'tradewind';
import { billing, payer, reminder, sales, seat, shows } from './contracts.ts';

type Held = Record<string, DataOf<typeof shows.Held>>;
const DAY_MS = 86_400_000;
const totalOf = (held: Held) => Object.values(held).reduce((sum, { price }) => sum + price, 0);
const showsOf = (held: Held) => [...new Map(Object.values(held).map((each) => [each.showId, each])).values()];

const reminding = saga(sales, 'reminder', { input: reminder.extend({ reminderId: id }), id: 'reminderId' })
  .waitUntil(({ startsAt }) => Date.parse(startsAt) - DAY_MS)
  .step(sales.Remind, { done: sales.Reminded, pivot: true });

export const ordering = saga(sales, 'order', {
  input: payer.extend({ orderId: id, seats: z.array(seat).min(1).max(20) }),
  id: 'orderId',
  confirmed: sales.Confirmed,
  cancelled: (order, { reason }) => sales.Cancelled({ ...order, reason }),
})
  .step(shows.Hold, {
    each: (order) => order.seats,
    atOnce: 10,
    done: shows.Held,
    rejected: shows.Refused,
  })
  .undo(shows.Release, { done: shows.Released })
  .step(billing.Charge, {
    when: (_, { Held }) => totalOf(Held) > 0, // Free tickets need no card.
    data: (order, { Held }) => ({ ...order, paymentId: order.orderId, amount: totalOf(Held) }),
    done: billing.Charged,
    rejected: billing.Declined,
    timeout: '1m', // A charge may wait for the bank's limits.
  })
  .undo(billing.Refund, {
    data: ({ orderId }, { Held }) => ({ paymentId: orderId, amount: totalOf(Held) }),
    done: billing.Refunded,
  })
  .confirm()
  .step(billing.Credit, {
    each: (_, { Held }) => Object.values(Held).filter(({ price }) => price > 0),
    data: (_, __, { item }) => ({ tillId: 'main', showId: item.showId, amount: item.price }),
    done: billing.Credited,
  })
  .child(reminding, { each: (_, { Held }) => showsOf(Held), by: 'showId', atOnce: 20, tolerated: true });
