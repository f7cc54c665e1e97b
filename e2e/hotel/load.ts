import { expectStatus } from '@tradewind/shop/demo/register.ts';
import type { Workload, WorkloadStep } from '@tradewind/shop/demo/workload.ts';
import { acknowledgedOrders } from '@tradewind/shop/load/load-run.ts';
import { createLongWorkload } from '@tradewind/shop/load/long-workload.ts';
import type { OrderApi } from '@tradewind/shop/load/order-api.ts';

/** A room is added this many bookings before the first one that asks for it. */
const ROOMS_AHEAD = 30;

/** Plays an order of the shop's load as a booking, and a delivery as a new room. */
export const hotelApi: OrderApi = {
  path: '/bookings',
  toBody: (bookingId, { lines, paymentMethod }) => ({
    bookingId,
    roomId: lines[0]?.productId,
    card: paymentMethod === 'card-ok' ? 'visa' : 'expired',
  }),
  async restock(client, roomId, _quantity, key) {
    expectStatus(await client.send({ method: 'POST', path: '/rooms', key, body: { roomId } }), [200]);
  },
  // The hotel counts only its open sagas cheaply, so those are taken from the bookings that were accepted before.
  async countSettled(client, attempts) {
    const accepted = acknowledgedOrders({ attempts }).length;
    const reply = await client.send({ method: 'GET', path: '/sagas/booking?limit=0' });
    expectStatus(reply, [200]);
    const { counts } = reply.body as { counts: Record<string, number> };
    return accepted - Object.values(counts).reduce((sum, open) => sum + open, 0);
  },
};

/**
 * Creates a plan with the duplicates, cancellations and bad cards of the shop's. Every fourth booking asks for the room
 * of the one before.
 * @param run prefix of the room ids
 */
export function createHotelPlan(seed: number, run: string): Workload {
  const shop = createLongWorkload(seed);
  const roomOf = (booking: number) => `${run}-room-${Math.floor((3 * booking) / 4)}`;
  function* steps(): Generator<WorkloadStep> {
    let added = 0;
    for (const step of shop.steps()) {
      if (step.type !== 'place') continue;
      const { number } = step.order;
      for (; added < number + ROOMS_AHEAD; added += 1)
        yield { type: 'restock', gapMs: 0, productId: roomOf(added), quantity: 1, delivery: added };
      yield { ...step, order: { ...step.order, lines: [{ productId: roomOf(number), quantity: 1 }] } };
    }
  }
  return { products: [], customers: [], steps };
}
