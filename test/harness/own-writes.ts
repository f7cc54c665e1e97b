import { expect } from '@jest/globals';
import type { Order, Reply, RunningPlatform } from './running-platform.ts';

/** Places and cancels orders, and reads each write back at once: at its `Location`, at `/events`, or by its `ETag`. */
export async function expectOwnWritesShown(running: RunningPlatform): Promise<void> {
  const { customerId: as, productIds } = await running.createShop({ stock: 100 });
  const lines = productIds.map((productId) => ({ productId, quantity: 1 }));
  const readBack = async ({ headers, body }: Reply<{ orderId: string; version: number }>, event: string) => {
    const path = `/orders/${body.orderId}`;
    expect(headers['location']).toBe(path);
    const [order, trail, tagged] = await Promise.all(
      ['', '/events', `?minVersion=${headers['etag']}`].map((end) => running.request('GET', path + end, { as })),
    );
    for (const each of [order, tagged]) expect(each?.body['version']).toBeGreaterThanOrEqual(body.version);
    expect(trail?.body).toMatchObject({ items: expect.arrayContaining([expect.objectContaining({ event })]) });
  };
  const place = () => running.placeOrder({ customerId: as, lines });
  for (let time = 0; time < 5; time += 1) await readBack(await place(), 'OrderPlaced');
  // The saga may confirm an order before its cancellation arrives.
  for (let cancelled = 0; cancelled < 5;) {
    const reply = await running.request<Order>('POST', `${(await place()).headers['location']}/cancel`, { as });
    if (reply.status === 409) continue;
    await readBack(reply, 'OrderCancelled');
    cancelled += 1;
  }
}
