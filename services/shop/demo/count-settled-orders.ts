import type { RetryingClient } from '@tradewind/client/client.ts';
import { expectStatus } from './register.ts';

/** Counts all orders that are confirmed or cancelled, and whose saga has ended. */
export async function countSettledOrders(client: RetryingClient): Promise<number> {
  const reply = await client.send({ method: 'GET', path: '/history/counts' });
  expectStatus(reply, [200]);
  return (reply.body as { sagas: { ended?: number } }).sagas.ended ?? 0;
}
