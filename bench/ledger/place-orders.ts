import { createHash } from 'node:crypto';
import path from 'node:path';
import { forEachConcurrently } from '@tradewind/client/for-each-concurrently.ts';
import { countSettledOrders } from '@tradewind/shop/demo/count-settled-orders.ts';
import { expectStatus, registerWorkload } from '@tradewind/shop/demo/register.ts';
import { createWorkload, type OrderToPlace } from '@tradewind/shop/demo/workload.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { openClient } from '../embedded/closed-loop-load.ts';
import { startMeasuredProgram } from '../embedded/measured-program.ts';

const PROGRAM = path.join(import.meta.dirname, '../embedded/tradewind.ts');
const WIDTH = 16;
/** The time for the last notifications and records to arrive, after the last saga has ended. */
const DRAIN_MS = 3_000;

/** The marker in the id of each customer and product. Each copy of the data replaces it with a marker of its own. */
export const COPY_MARK = 'copy0-';
/** The form of the orders' ids, as a regular expression. */
export const ORDER_ID = 'o-[0-9a-f]{32}';

/** Places orders on an embedded platform, and stops it once they have settled. */
export async function placeOrders(folder: string, orders: number): Promise<void> {
  const program = await startMeasuredProgram(PROGRAM, folder);
  const client = openClient(program);
  try {
    const plan = createWorkload(1, { products: 20, customers: 100, orders });
    const placed = [...plan.steps()].flatMap((step) => (step.type === 'place' ? [step.order] : []));
    const products = plan.products.map((each) => ({ ...each, productId: COPY_MARK + each.productId, stock: 1e6 }));
    const customers = plan.customers.map((each) => ({
      ...each,
      customerId: COPY_MARK + each.customerId,
      creditLimit: 2e9,
    }));
    await registerWorkload(client, { ...plan, products, customers }, 'ledger', () => undefined);
    await forEachConcurrently(placed, WIDTH, async (order) => {
      const body = toRequest(order);
      expectStatus(await client.send({ method: 'POST', path: '/orders', key: `place-${body.orderId}`, body }), [202]);
    });
    while ((await countSettledOrders(client)) < placed.length) await sleep(200);
    await sleep(DRAIN_MS);
  } finally {
    await client.close();
    await program.stop();
  }
}

function toRequest({ number, customerId, paymentMethod, lines }: OrderToPlace) {
  return {
    orderId: `o-${createHash('md5').update(String(number)).digest('hex')}`,
    customerId: COPY_MARK + customerId,
    paymentMethod: paymentMethod === 'card-declined' ? paymentMethod : 'card-ok',
    lines: lines.map((line) => ({ ...line, productId: COPY_MARK + line.productId })),
  };
}
