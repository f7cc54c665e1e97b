import type { PaymentProvider } from '@tradewind/payments/provider/port.ts';

/** A new order with its prices. */
export interface NewOrder {
  orderId: string;
  customerId: string;
  paymentMethod: string;
  total: number;
  productIds: string[];
  quantities: number[];
  /** When the order was placed, in epoch ms. */
  placedAt: number;
}

export type Outcome = 'confirmed' | 'cancelled';

/** Calls one of the functions of the shop's tables. */
export type AskTables = (name: string, values: unknown[]) => Promise<boolean>;

/** A step that the engine checkpoints: once its result is kept, it is not run again. */
export type Step = <T>(name: string, work: () => Promise<T>) => Promise<T>;

/** Runs the saga on the shop's tables, the same for every engine. A rejection releases what was reserved. */
export async function settleOrder(
  order: NewOrder,
  step: Step,
  { ask, provider }: { ask: AskTables; provider: PaymentProvider },
): Promise<Outcome> {
  const { orderId, customerId, paymentMethod, total, productIds, quantities, placedAt } = order;
  const cancelled = async (reason: string) => {
    await step('cancel', () => ask('cancel', [orderId, reason]));
    return 'cancelled' as const;
  };
  const credit = await step('reserve-credit', () =>
    ask('reserve_credit', [orderId, customerId, total, productIds, quantities, new Date(placedAt)]),
  );
  if (!credit) return cancelled('credit-rejected');
  const stock = await step('reserve-stock', () => ask('reserve_stock', [orderId]));
  if (!stock) return cancelled('stock-rejected');
  const payment = await step('take-payment', () =>
    provider.charge({ key: `payment-${orderId}`, orderId, amount: { amount: total, currency: 'EUR' }, paymentMethod }),
  );
  if (payment.status !== 'taken') return cancelled('payment-declined');
  await step('confirm', () => ask('confirm', [orderId]));
  return 'confirmed';
}
