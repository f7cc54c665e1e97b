import type { RetryingClient, ClientReply } from '@tradewind/client/client.ts';
import { forEachConcurrently } from '@tradewind/client/for-each-concurrently.ts';
import type { Customer, Product, Workload } from './workload.ts';

const WIDTH = 48;
const CURRENCY = 'EUR';

/**
 * Registers a workload's products and customers.
 * @param run name of this run: stock is delivered once in each.
 * @param progress called with how many are done, of how many.
 */
export async function registerWorkload(
  client: RetryingClient,
  { products, customers }: Workload,
  run: string,
  progress: (done: number, of: number) => void,
): Promise<void> {
  let done = 0;
  const of = products.length + customers.length;
  const count = () => progress((done += 1), of);
  await forEachConcurrently(products, WIDTH, async (product) => {
    await registerProduct(client, product, run);
    count();
  });
  await forEachConcurrently(customers, WIDTH, async (customer) => {
    await registerCustomer(client, customer, run);
    count();
  });
}

async function registerProduct(
  client: RetryingClient,
  { productId, name, price, stock }: Product,
  run: string,
): Promise<void> {
  const registered = await client.send({
    method: 'POST',
    path: '/products',
    key: `demo-register-${productId}-${run}`,
    body: { productId, name, price: { amount: price, currency: CURRENCY } },
  });
  expectStatus(registered, [201, 409]);
  await receiveStock(client, productId, stock, `${run}-opening`);
}

/** Delivers `quantity` units of a product, once for each `reference`. */
export async function receiveStock(
  client: RetryingClient,
  productId: string,
  quantity: number,
  reference: string,
): Promise<void> {
  expectStatus(
    await client.send({
      method: 'POST',
      path: `/products/${productId}/stock`,
      key: `demo-stock-${productId}-${reference}`,
      body: { quantity },
    }),
    [200, 201, 202],
  );
}

/**
 * Registers a customer. If an earlier run has spent some of their credit, the limit is raised by that, so that every
 * run begins alike.
 */
async function registerCustomer(
  client: RetryingClient,
  { customerId, name, creditLimit }: Customer,
  run: string,
): Promise<void> {
  const registered = await client.send({
    method: 'POST',
    path: '/customers',
    key: `demo-register-${customerId}-${run}`,
    body: { customerId, name, creditLimit: { amount: creditLimit, currency: CURRENCY } },
  });
  expectStatus(registered, [201, 409]);
  if (registered.status === 201 && registered.headers['idempotent-replay'] === undefined) return;
  const known = await client.send({ method: 'GET', path: `/customers/${customerId}` });
  expectStatus(known, [200]);
  const { available, creditLimit: limit } = known.body as {
    available: { amount: number };
    creditLimit: { amount: number };
  };
  if (available.amount === creditLimit) return;
  expectStatus(
    await client.send({
      method: 'PUT',
      path: `/customers/${customerId}/credit-limit`,
      key: `demo-limit-${customerId}-${run}`,
      body: { creditLimit: { amount: limit.amount - available.amount + creditLimit, currency: CURRENCY } },
    }),
    [200],
  );
}

export function expectStatus(reply: ClientReply, wanted: number[]): void {
  if (!wanted.includes(reply.status))
    throw new Error(`the platform answered ${reply.status}: ${JSON.stringify(reply.body)}`);
}
