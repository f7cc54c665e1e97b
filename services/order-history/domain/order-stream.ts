import type { EventName } from '@tradewind/contracts/catalogue.ts';
import { streamName } from '@tradewind/contracts/ids.ts';

/**
 * The kinds of stream that hold events of an order, in the sequence in which they start. Read models store a kind as
 * its index in this list.
 */
export const streamKinds = ['order', 'saga', 'customer', 'reservation', 'payment', 'refunds'] as const;
export type StreamKind = (typeof streamKinds)[number];

/** The events of one order in one stream. Only a customer's stream has events of several orders. */
export interface OrderStream {
  kind: StreamKind;
  orderId: string;
}

/** The kind of stream that each event belongs to; `none` if it concerns no order. */
export const streamKindByEvent: Record<EventName, StreamKind | 'none'> = {
  OrderPlaced: 'order',
  OrderConfirmed: 'order',
  OrderCancelled: 'order',
  SagaStarted: 'saga',
  SagaStepDone: 'saga',
  SagaStepResent: 'saga',
  SagaCompensating: 'saga',
  SagaParked: 'saga',
  SagaResumed: 'saga',
  SagaEnded: 'saga',
  CreditReserved: 'customer',
  CreditRejected: 'customer',
  CreditReleased: 'customer',
  CreditUsed: 'customer',
  CreditRepaid: 'customer',
  CustomerRegistered: 'none',
  RevolvingCreditGranted: 'none',
  CreditLimitChanged: 'none',
  StockReserved: 'reservation',
  StockRejected: 'reservation',
  StockReleased: 'reservation',
  StockSold: 'reservation',
  ProductRegistered: 'none',
  ProductChanged: 'none',
  StockReceived: 'none',
  StockWrittenOff: 'none',
  QuantityReserved: 'none',
  QuantityReleased: 'none',
  QuantitySold: 'none',
  PaymentTaken: 'payment',
  PaymentDeclined: 'payment',
  PaymentRefunded: 'payment',
  RefundFailed: 'payment',
  RefundRequested: 'refunds',
  OrderRefunded: 'refunds',
  RefundRejected: 'refunds',
  PaymentReturned: 'payment',
  PaymentReturnRefused: 'payment',
  CreditRestored: 'customer',
  StockReturned: 'reservation',
};

export function streamKey({ kind, orderId }: OrderStream): string {
  return `${kind}-${orderId}`;
}

/** Returns the name of one of an order's streams in the event store. */
export function eventStreamName(kind: StreamKind, order: { orderId: string; customerId: string }): string {
  return streamName[kind](kind === 'customer' ? order.customerId : order.orderId);
}
