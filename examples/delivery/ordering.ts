import { saga } from 'tradewind';
import { billing, cart, orders } from './contracts.ts';
import { MENU } from './menu.ts';

export const MOST_COURIERS = 5;

export const ordering = saga(orders, 'ordering', {
  input: cart,
  id: 'orderId',
  started: orders.Placed,
  cancelled: ({ orderId }, { reason }) => orders.Cancelled({ orderId, reason }),
})
  .step(billing.Charge, {
    data: ({ orderId, card, dish }) => ({ orderId, card, cents: MENU[dish].cents }),
    done: billing.Charged,
    rejected: billing.CardRefused,
  })
  .undo(billing.Refund, { done: billing.Refunded })
  .waitForReply([orders.Accepted, orders.Declined], {
    from: ({ dish }) => MENU[dish].restaurantId,
    asked: ({ orderId }, _, { from }) => orders.RestaurantAsked({ orderId, restaurantId: from }),
    timeout: '1m',
  })
  .cancelIf('declined', orders.Declined)
  .denyCancel()
  .step(orders.FindCouriers, { done: orders.CouriersFound, mayStay: true })
  .repeat(
    'couriers',
    (round) =>
      round.waitForReply([orders.Taken, orders.Passed], {
        when: (_, { CouriersFound }, { round }) => round <= (CouriersFound?.courierIds.length ?? 0),
        from: (_, { CouriersFound }, { round }) => CouriersFound?.courierIds[round - 1],
        asked: ({ orderId }, _, { from }) => orders.Offered({ orderId, courierId: from }),
        timeout: '30s',
        tolerated: true,
      }),
    { until: orders.Taken, atMost: MOST_COURIERS },
  )
  .waitForReply(orders.Delivered, { from: (_, { Taken }) => Taken?.courierId, timeout: '2h' });
