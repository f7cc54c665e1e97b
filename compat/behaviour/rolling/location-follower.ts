import { setTimeout as sleep } from 'node:timers/promises';
import { describeCause, type RetryingClient } from '@tradewind/client/client.ts';

const PAUSE_MS = 500;

export interface FollowedOrders {
  acknowledged: string[];
  /** The responses that did not show the order. */
  misses: string[];
}

/** Places one order after another and reads its `Location` at once: two versions may serve the write and the read. */
export async function followLocations(
  client: RetryingClient,
  order: object,
  stopped: AbortSignal,
): Promise<FollowedOrders> {
  const followed: FollowedOrders = { acknowledged: [], misses: [] };
  for (let number = 1; !stopped.aborted; number += 1) {
    const orderId = `followed-${number}`;
    const read = await placeAndRead(client, { ...order, orderId }, followed).catch((error: Error) => error);
    if (!('status' in read) || read.status !== 200) followed.misses.push(`${orderId}: ${describeCause(read)}`);
    await sleep(PAUSE_MS);
  }
  return followed;
}

async function placeAndRead(client: RetryingClient, body: { orderId: string }, { acknowledged }: FollowedOrders) {
  const placed = await client.send({ method: 'POST', path: '/orders', key: body.orderId, body });
  if (placed.status !== 202) return placed;
  acknowledged.push(body.orderId);
  return client.send({ method: 'GET', path: placed.headers['location'] ?? '' });
}
