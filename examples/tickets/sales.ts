import { ask, get, id, on, post, service, view, worker, z } from 'tradewind';
import { sales, shows, venues } from './contracts.ts';
import { ordering } from './orders.ts';
import { mail } from './ports.ts';
import { cardBlocked, member, monthly } from './subscriptions.ts';

const askTitle = ask(shows.Title);

const remind = worker(sales.Remind, {
  uses: [mail, askTitle],
  async run(reminder, { use, key, tenant }) {
    const title = await use(askTitle)(reminder);
    await use(mail).send(key, `${reminder.customerId}@${tenant}`, `${title} begins at ${reminder.startsAt}.`);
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
  expiresWith: 'sales.order',
  by: ['customerId'],
  totals: { perStatus: { by: ['status'] } },
  on: {
    Confirmed: (_, order) => ({ ...order, status: 'confirmed' }),
    Cancelled: (_, order) => ({ ...order, status: order.reason }),
  },
});

const own = { owner: 'customerId' } as const;

export default service(
  sales,
  [
    remind,
    receipt,
    member,
    monthly,
    cardBlocked,
    post('/orders', ordering, {
      ...own,
      takes: ['orderId', 'card', 'seats'],
      // An order's id is that of its payment too, and the ids that the schedule gives to monthly fees have dots.
      allow: (_, { orderId }) => !orderId.includes('.'),
    }),
    get('/orders', orders, { ...own, shows: 'all' }),
    get('/order-counts', orders.totals.perStatus, { roles: ['organiser'], shared: true }),
    get('/orders/{orderId}', ordering, {
      roles: ['customer', 'organiser'],
      allow: (caller, order) => caller.roles.includes('organiser') || caller.id === order.customerId,
      shows: ['orderId', 'customerId', 'seats'],
    }),
    post('/orders/{orderId}/cancel', ordering.cancel, own),
    post('/subscriptions', sales.Subscribe, { ...own, takes: ['card'], shows: ['customerId'] }),
    post('/subscriptions/{customerId}/end', sales.Unsubscribe, { ...own, takes: [], shows: ['customerId'] }),
  ],
  venues,
);
