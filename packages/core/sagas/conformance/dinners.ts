import { aggregate, contract, get, id, post, route, saga, service, view, z } from 'tradewind';

const order = z.object({ orderId: id, customerId: id, restaurantId: id, couriers: z.array(id) });
const about = z.object({ orderId: id });
const offer = about.extend({ courierId: id });

export const dinners = contract('dinners', {
  commands: { Charge: about, Refund: about },
  events: {
    Charged: about,
    Refunded: about,
    Accepted: about.extend({ minutes: z.int() }),
    Declined: about,
    Offered: offer,
    Taken: offer,
    Passed: offer,
  },
});

const payment = aggregate(dinners, 'payment', {
  id: 'orderId',
  initial: {},
  decide: { Charge: dinners.Charged, Refund: dinners.Refunded },
  evolve: {},
});

/** An order that its restaurant must accept, and that is then offered to one courier after another. */
export const dinner = saga(dinners, 'dinner', { input: order, id: 'orderId' })
  .step(dinners.Charge, { done: dinners.Charged })
  .undo(dinners.Refund, { done: dinners.Refunded })
  .waitForReply([dinners.Accepted, dinners.Declined], { from: ({ restaurantId }) => restaurantId, timeout: '5m' })
  .cancelIf('declined', dinners.Declined)
  .denyCancel()
  .repeat(
    'couriers',
    (round) =>
      round.waitForReply([dinners.Taken, dinners.Passed], {
        from: ({ couriers }, _, { round }) => couriers[round - 1],
        asked: ({ orderId }, _, { from }) => dinners.Offered({ orderId, courierId: from }),
        timeout: '30s',
        tolerated: true,
      }),
    { until: dinners.Taken, atMost: 3 },
  );

const offers = view('offers', { from: [dinners], row: offer, key: 'orderId', on: { Offered: (_, data) => data } });

export const dinnersService = service(dinners, [
  payment,
  post('/dinners', dinner, { owner: 'customerId', takes: 'all' }),
  post('/dinners/{orderId}/cancel', dinner.cancel, { owner: 'customerId' }),
  post('/dinners/{orderId}/accept', dinner.reply(dinners.Accepted), { roles: ['customer'], takes: ['minutes'] }),
  post('/dinners/{orderId}/decline', dinner.reply(dinners.Declined), { roles: ['customer'], takes: [] }),
  post('/dinners/{orderId}/take', dinner.reply(dinners.Taken), { owner: 'courierId', takes: [] }),
  route('DELETE', '/offers/{orderId}', {
    uses: [dinner],
    roles: ['customer'],
    checksCaller: true,
    answers: { 200: about },
    write: ({ params, caller }) => ({
      reply: dinner,
      event: dinners.Passed({ ...params, courierId: caller.id ?? '' }),
    }),
    answer: ({ id: orderId }) => ({ status: 200, body: { orderId } }),
  }),
  get('/dinners/{orderId}', dinner),
  get('/offers/{orderId}', offers, { owner: 'courierId', shows: 'all' }),
]);
