import type { EventOf } from '@tradewind/contracts/catalogue.ts';
import type { Money } from 'tradewind';

export const orderStatuses = ['placed', 'confirmed', 'cancelled'] as const;
export type OrderStatus = (typeof orderStatuses)[number];

/** State of an order's saga. The first three are the steps it waits for; `completing` follows the payment. */
export const sagaStates = [
  'reserving-credit',
  'reserving-stock',
  'taking-payment',
  'completing',
  'compensating',
  'compensation-failed',
  'ended',
] as const;
export type SagaState = (typeof sagaStates)[number];

export type OrderLine = EventOf<'OrderPlaced'>['data']['lines'][number];
export type CancelReason = EventOf<'OrderCancelled'>['data']['reason'];

/** An order as its readers see it. Instants are epoch milliseconds. */
export interface OrderView {
  orderId: string;
  customerId: string;
  status: OrderStatus;
  /** The state of the order's saga; absent until the saga starts. */
  saga?: SagaState;
  lines: OrderLine[];
  total: Money;
  /** Why the order was cancelled. */
  reason?: CancelReason;
  detail?: string;
  placedAt: number;
  /** When the order was confirmed or cancelled. */
  settledAt?: number;
  /** Version of the order's stream that this view shows. */
  version: number;
  updatedAt: number;
}
