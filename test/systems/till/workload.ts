import { workload, type Visitor } from 'tradewind';
import { PATH, payment, signed, stripeEvent } from './deliveries.ts';

const NOTES = 2;

const send = ({ deliver, now }: Visitor, body: string) => deliver(PATH, body, signed(body, now()));

export default workload({
  setUp: (visitor) => send(visitor, stripeEvent('opened', 'charge.dispute.created', { id: 'd1' })),
  visits: {
    async buyer(visitor) {
      await visitor.post('/sales', { saleId: visitor.id });
      const bodies = ['deposit', 'deposit', 'balance'].map((part) => payment(`${visitor.id}-${part}`, visitor.id));
      await Promise.all(bodies.map((body) => send(visitor, body)));
    },
    async bank(visitor) {
      const body = stripeEvent(`note-${visitor.random.int(1, NOTES)}`, 'charge.dispute.updated', { id: 'd1' });
      await Promise.all([body, body, body].map((each) => send(visitor, each)));
    },
  },
  checks: {
    'each note counts once': async ({ get }) => (await get('/disputes/d1')).body.state.notes <= NOTES,
  },
});
