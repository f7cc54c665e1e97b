import { forEachConcurrently } from '@tradewind/client/for-each-concurrently.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import type { Site } from '../site.ts';
import { addedIds, cycle, type Size, type Suite } from './load.ts';

/** These numbers are those of the usual size. */
const USUAL = { products: 12, customers: 10, orders: 10 };
const LINES = 3;
const AT_ONCE = 16;

const euros = (amount: number) => ({ amount, currency: 'EUR' });

function placeOrder({ client }: Site, size: Size, orderId: string, number: number): Promise<unknown> {
  const productOf = (line: number) => `product-${(LINES * number + line) % USUAL.products}`;
  return client.call('/orders', {
    orderId,
    customerId: `customer-${number % (USUAL.customers * size)}`,
    paymentMethod: 'card-ok',
    lines: Array.from({ length: LINES }, (_, line) => ({ productId: productOf(line), quantity: 1 })),
  });
}

async function untilConfirmed({ client }: Site, orderIds: string[]): Promise<void> {
  const isConfirmed = async (id: string) =>
    (await client.send<{ status?: string }>(`/orders/${id}`)).body.status === 'confirmed';
  for (const id of orderIds) await waitUntil(`the order ${id} is confirmed`, () => isConfirmed(id));
}

async function fill(site: Site, size: Size): Promise<void> {
  const { client } = site;
  await forEachConcurrently(addedIds('product', USUAL.products, size), AT_ONCE, async (productId) => {
    await client.call('/products', { productId, name: 'Brass lantern', price: euros(1_000) });
    await client.call(`/products/${productId}/stock`, { quantity: 100_000 });
  });
  await forEachConcurrently(addedIds('customer', USUAL.customers, size), AT_ONCE, (customerId) =>
    client.call('/customers', { customerId, name: 'A customer', creditLimit: euros(100_000_000) }),
  );
  const orderIds = addedIds('order', USUAL.orders, size);
  await forEachConcurrently(orderIds.entries(), AT_ONCE, async ([number, id]) => {
    await placeOrder(site, size, id, number);
  });
  await untilConfirmed(site, orderIds);
}

/** An order of the shop, which passes all its services. */
export const shop: Suite = {
  system: new URL('shop-system.ts', import.meta.url),
  fill,
  features: {
    'an order of the shop': (site, size) => {
      const next = cycle(USUAL.customers * size);
      return {
        slotMs: 800,
        counted: 10,
        call: (orderId) => placeOrder(site, size, orderId, next()),
        verify: (orderIds) => untilConfirmed(site, orderIds),
      };
    },
  },
};
