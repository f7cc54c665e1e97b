import { contract, id, personal, z } from 'tradewind';
import { MENU } from './menu.ts';

export const dish = z.enum(Object.keys(MENU) as (keyof typeof MENU)[]);
export const address = personal(z.string().min(1).max(200), { subject: 'customerId' });

const order = z.object({ orderId: id });
const placed = order.extend({ customerId: id, dish, address });
const job = order.extend({ courierId: id });
export const cart = placed.extend({ card: z.string().max(100) });

export const picture = z.object({ type: z.enum(['image/jpeg', 'image/png']), bytes: z.int().min(1).max(20_000_000) });
// The photo shows the customer's door, so the customer's erasure destroys its key.
const key = personal(z.string(), { subject: 'customerId', erased: '' });
const photo = order.extend({ ...picture.shape, photoId: id, customerId: id, key });

export const orders = contract('orders', {
  commands: { FindCouriers: order.extend({ dish }), AddPhoto: photo },
  events: {
    Placed: placed,
    RestaurantAsked: order.extend({ restaurantId: id }),
    Accepted: order.extend({ minutes: z.int().min(1).max(120) }),
    Declined: order,
    CouriersFound: order.extend({ courierIds: z.array(id) }),
    Offered: job,
    Taken: job,
    Passed: job,
    PhotoAdded: photo,
    Delivered: order.extend({ photoId: id }),
    Cancelled: order.extend({ reason: z.string() }),
  },
});

export const billing = contract('billing', {
  commands: { Charge: order.extend({ card: z.string(), cents: z.int() }), Refund: order },
  events: { Charged: order, CardRefused: order, Refunded: order },
});
