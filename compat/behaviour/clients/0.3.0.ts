import { expect } from '@jest/globals';
import { client as earlier } from './0.2.0.ts';
import type { Client } from './client.ts';
import { euros, header, PRICE, Shop } from './shop.ts';

type Trail = { items: { actor: string }[] };

export const client: Client = {
  settings: {},
  checks: {
    ...earlier.checks,

    async "an order's Location is its plain path"(shop) {
      const placed = await shop.place();
      expect(header(placed, 'location')).toBe(`/orders/${placed.body.orderId}`);
    },

    async 'an idempotency key in quotes is the same key'(shop) {
      const first = await shop.place({}, 'in-quotes');
      expect(await shop.place({}, '"in-quotes"')).toMatchObject({
        body: first.body,
        headers: { 'idempotent-replay': 'true' },
      });
    },

    async "an order's trail names its caller"(shop) {
      const { orderId } = (await shop.place()).body;
      const { body } = await shop.operator.poll<Trail>(`/orders/${orderId}/events`, ({ items }) => items.length > 0);
      expect(body.items[0]).toMatchObject({ actor: `customer:${Shop.customerId}` });
    },

    async 'a correction is refused until it is switched on'(shop) {
      const body = { quantity: 1, reason: 'damp' };
      const reply = await shop.operator.post(`/products/${Shop.productId}/write-offs`, { body });
      expect(reply).toMatchObject({ status: 409, body: { code: 'corrections-off' } });
    },

    async 'a script calls any route, and reads status and body'(shop) {
      const answer = await shop.json('call', 'GET', `/products/${Shop.productId}`);
      expect(answer).toMatchObject({ status: 200, body: { price: euros(PRICE) } });
    },
  },
};
