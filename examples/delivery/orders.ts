import { get, post, route, service, z } from 'tradewind';
import { orders } from './contracts.ts';
import { findCouriers, move } from './couriers.ts';
import { deliveries, showOrder } from './deliveries.ts';
import { ordering } from './ordering.ts';
import { PAGE } from './page.ts';
import { addPhoto, deliver, showPhoto } from './photos.ts';

const shows = ['orderId', 'placedAt', 'dish', 'status'] as const;
const asCourier = { roles: ['courier'], owner: 'courierId' } as const;

export default service(orders, [
  get('/orders', deliveries, { owner: 'customerId', shows }),
  post('/orders', ordering, { owner: 'customerId', takes: ['dish', 'address', 'card'] }),
  post('/orders/{orderId}/cancel', ordering.cancel, { owner: 'customerId' }),
  showOrder,
  showPhoto,

  get('/kitchen', deliveries, { roles: ['restaurant'], owner: 'restaurantId', shows }),
  post('/orders/{orderId}/accept', ordering.reply(orders.Accepted), { roles: ['restaurant'], takes: ['minutes'] }),
  post('/orders/{orderId}/decline', ordering.reply(orders.Declined), { roles: ['restaurant'], takes: [] }),

  get('/jobs', deliveries, { ...asCourier, shows }),
  post('/orders/{orderId}/take', ordering.reply(orders.Taken), { ...asCourier, takes: [] }),
  post('/orders/{orderId}/pass', ordering.reply(orders.Passed), { ...asCourier, takes: [] }),
  move,
  findCouriers,
  addPhoto,
  deliver,

  route('GET', '/', {
    roles: [],
    answers: { 200: { body: z.string(), text: 'text/html' } },
    read: () => ({ status: 200, headers: { 'content-type': 'text/html; charset=utf-8' }, body: PAGE }),
  }),
]);
