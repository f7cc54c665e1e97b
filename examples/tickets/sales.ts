import { get, id, on, post, service, view, worker, z } from 'tradewind';
import { sales, venues } from './contracts.ts';
import { ordering } from './orders.ts';
import { mail } from './ports.ts';
import { member, monthly } from './subscriptions.ts';

const remind = worker(sales.Remind, {
  uses: [mail],
  async run(reminder, { use, key, tenant }) {
    await use(mail).send(key, `${reminder.customerId}@${tenant}`, `${reminder.showId} begins at ${reminder.startsAt}.`);
    return sales.Reminded(reminder);
  },
});

const receipt = on(sales.Confirmed, { from: 'beginning' }).run(
  ({ customerId, orderId }, { use, key, tenant }) =>
    use(mail).send(key, `${customerId}@${tenant}`, `Thank you for order ${orderId}.`),
  { uses: [mail] },
);

const orders = view('orders', {
  from: [sales],
  row: z.object({ orderId: id, customerId: id, status: z.string() }),
  key: 'orderId',
  by: ['customerId'],
  on: {
    Confirmed: (_, order) => ({ ...order, status: 'confirmed' }),
    Cancelled: (_, order) => ({ ...order, status: order.reason }),
  },
});

const own = { owner: 'customerId' };

export default service(
  sales,
  [
    remind,
    receipt,
    member,
    monthly,
    post('/orders', ordering, own),
    get('/orders', orders, own),
    get('/orders/{orderId}', ordering, {
      roles: ['customer', 'organiser'],
      allow: (caller, order) => caller.roles.includes('organiser') || caller.id === order.customerId,
    }),
    post('/orders/{orderId}/cancel', ordering.cancel, own),
    post('/subscriptions', sales.Subscribe, own),
    post('/subscriptions/{customerId}/end', sales.Unsubscribe, own),
  ],
  venues,
);
