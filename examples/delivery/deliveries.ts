import { id, route, view, z } from 'tradewind';
import { address, billing, dish, orders } from './contracts.ts';
import { point, position } from './couriers.ts';

const delivery = z.object({
  orderId: id,
  customerId: id,
  dish,
  address,
  placedAt: z.iso.datetime(),
  status: z.enum(['paying', 'waiting', 'cooking', 'offered', 'on-its-way', 'delivered', 'cancelled']),
  /** The restaurant and the courier are named only once they are asked, so they see no order before. */
  restaurantId: id.optional(),
  courierId: id.optional(),
  minutes: z.int().optional(),
  photoId: id.optional(),
  reason: z.string().optional(),
  isRefunded: z.boolean().optional(),
});

export const deliveries = view('deliveries', {
  from: [orders, billing],
  row: delivery,
  key: 'orderId',
  by: ['customerId', 'restaurantId', 'courierId'],
  sort: ['placedAt'],
  on: {
    Placed: (_, placed, { time }) => ({ ...placed, placedAt: time, status: 'paying' }),
    RestaurantAsked: (row, { restaurantId }) => row && { ...row, status: 'waiting', restaurantId },
    Accepted: (row, { minutes }) => row && { ...row, status: 'cooking', minutes },
    Offered: (row, { courierId }) => row && { ...row, status: 'offered', courierId },
    Taken: (row) => row && { ...row, status: 'on-its-way' },
    Delivered: (row, { photoId }) => row && { ...row, status: 'delivered', photoId },
    Cancelled: (row, { reason }) => row && { ...row, status: 'cancelled', reason, courierId: undefined },
    Refunded: (row) => row && { ...row, isRefunded: true },
  },
});

const shown = delivery
  .pick({ status: true, dish: true, minutes: true, reason: true, isRefunded: true })
  .extend({ address: z.string().optional(), position: point.optional() });

/** Shows each of the three people their part of an order. A stream of it follows the order and the courier. */
export const showOrder = route('GET', '/orders/{orderId}', {
  uses: [deliveries, position],
  roles: ['customer', 'restaurant', 'courier'],
  checksCaller: true,
  answers: { 200: shown, 404: null },
  async read({ params, caller }, { use }) {
    const row = await use(deliveries).get(params.orderId);
    if (!row || !caller.id) return { status: 404 };
    const { status, dish, minutes, courierId } = row;
    const isOnItsWay = status === 'on-its-way';
    switch (caller.id) {
      case row.customerId: {
        const place = isOnItsWay && courierId ? await use(position)({ courierId }) : undefined;
        return { status: 200, body: { ...row, position: place } };
      }
      case row.restaurantId:
        return { status: 200, body: { status, dish, minutes } };
      case courierId:
        return { status: 200, body: { status, dish, minutes, address: isOnItsWay ? row.address : undefined } };
      default:
        return { status: 404 };
    }
  },
});
