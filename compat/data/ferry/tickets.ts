import { get, post, saga, service, view, worker, z } from 'tradewind';
import { decks, order, tickets } from './contracts.ts';

const trip = saga(tickets, 'trip', {
  input: order,
  id: 'ticketId',
  started: tickets.Ordered,
  confirmed: tickets.Used,
  cancelled: tickets.Cancelled,
})
  .step(decks.Reserve, { done: decks.Reserved, rejected: decks.Full, attempts: Infinity })
  .undo(decks.Free, { done: decks.Freed })
  .step(tickets.Charge, { done: tickets.Charged, rejected: tickets.Declined, attempts: Infinity })
  .undo(tickets.Refund, { done: tickets.Refunded })
  .waitFor(decks.Boarded, { key: 'ticketId', timeout: '1d' });

const charge = worker(tickets.Charge, {
  run: (data, { key }) => (data.card === 'expired' ? tickets.Declined(data) : tickets.Charged({ ...data, key })),
});

const refund = worker(tickets.Refund, {
  run: (place, { undoes = '' }) => tickets.Refunded({ ...place, key: undoes }),
});

const status = view('status', {
  from: [tickets],
  row: z.object({ ticketId: z.string(), passenger: z.string(), bags: z.int(), status: z.string() }),
  key: 'ticketId',
  by: ['passenger'],
  on: {
    Ordered: (_, { ticketId, passenger, bags }) => ({ ticketId, passenger, bags, status: 'ordered' }),
    Charged: (row) => row && { ...row, status: 'paid' },
    Declined: (row) => row && { ...row, status: 'declined' },
    Refunded: (row) => row && { ...row, status: 'refunded' },
    Used: (row) => row && { ...row, status: 'used' },
  },
});

export default service(tickets, [
  charge,
  refund,
  trip,
  post('/tickets', trip, { owner: 'passenger' }),
  post('/tickets/{ticketId}/cancel', trip.cancel),
  get('/tickets', status, { owner: 'passenger' }),
  get('/tickets/{ticketId}', status, { owner: 'passenger' }),
  get('/tickets/{ticketId}/progress', trip),
]);
