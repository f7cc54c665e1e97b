import { aggregate, ask, on, post, service } from 'tradewind';
import { shows, tickets } from './contracts.ts';

const ticket = aggregate(tickets, 'ticket', {
  id: 'ticketId',
  initial: {},
  decide: { Order: tickets.Ordered },
  evolve: {},
});

const [price, isPlanned] = [ask(shows.Price), ask(shows.IsPlanned, { timeout: '1s' })];

const pricing = on(tickets.Ordered, { from: 'beginning' }).run(
  async (order, { use }) => {
    const found = await use(price)(order);
    return tickets.Priced({ ...order, cents: found?.cents ?? null, isPlanned: await use(isPlanned)(order) });
  },
  { uses: [price, isPlanned], retries: { attempts: 1 } },
);

export default service(tickets, [ticket, pricing, post('/tickets', tickets.Order)], { tenants: true });
