import { expect } from '@jest/globals';
import type { Client } from './client.ts';
import { commandLineChecks } from './command-line-checks.ts';
import { httpChecks } from './http-checks.ts';
import { expectProblem, header } from './shop.ts';

export const client: Client = {
  settings: { CUSTOMER_ORDER_IDS: 'any' },
  checks: {
    ...httpChecks,

    async 'Location ends with the id of the order, and /events can be appended'(shop) {
      for (const reply of [await shop.place(), await shop.placeAndCancel()]) {
        const { orderId } = reply.body;
        const location = header(reply, 'location');
        expect(location.split('/').at(-1)).toBe(orderId);
        expect((await shop.customer.poll(location)).body).toMatchObject({ orderId });
        expect(await shop.customer.get(`${location}/events`)).toMatchObject({ status: 200, body: { orderId } });
      }
    },

    async "an order's ETag, without its quotes, is accepted as minVersion"(shop) {
      const cancelled = await shop.placeAndCancel();
      const readAt = (etag: string) =>
        shop.customer.get(`/orders/${cancelled.body.orderId}?minVersion=${etag.replaceAll('"', '')}`);
      const shown = { status: 200, body: { status: 'cancelled' } };
      const read = await readAt(header(cancelled, 'etag'));
      expect(read).toMatchObject(shown);
      expect(await readAt(header(read, 'etag'))).toMatchObject(shown);
    },

    async 'a customer chooses the id of an order'(shop) {
      expect((await shop.place({ orderId: 'cart-42' })).body).toMatchObject({ orderId: 'cart-42' });
      expect(await shop.waitForSaga('cart-42')).toMatchObject({ status: 'confirmed' });
    },

    async 'an order of an unknown product is refused'(shop) {
      const reply = await shop.tryToPlace({ lines: [{ productId: 'never-made', quantity: 1 }] });
      // Both codes are accepted, since the later one is a listed exception.
      expectProblem(reply, 422, expect.stringMatching(/^(order-)?product-unknown$/));
    },

    ...commandLineChecks,
  },
};
