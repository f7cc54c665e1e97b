import type { RetryingClient } from '@tradewind/client/client.ts';
import { countSettledOrders } from '../demo/count-settled-orders.ts';
import { receiveStock } from '../demo/register.ts';
import type { OrderToPlace } from '../demo/workload.ts';
import type { Attempt } from './attempts.ts';

/** The requests by which a load places its orders in a system. */
export interface OrderApi {
  /** The path that takes a new order, and beneath which `ID/cancel` cancels one. */
  path: string;
  toBody(orderId: string, order: OrderToPlace): object;
  restock(client: RetryingClient, productId: string, quantity: number, key: string): Promise<void>;
  /** Returns a count that grows by one with each order that settles. */
  countSettled(client: RetryingClient, attempts: readonly Attempt[]): Promise<number>;
}

export const shopApi: OrderApi = {
  path: '/orders',
  toBody: (orderId, { customerId, paymentMethod, lines }) => ({ orderId, customerId, paymentMethod, lines }),
  restock: receiveStock,
  countSettled: countSettledOrders,
};
