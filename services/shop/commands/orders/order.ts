import { formatFields } from '@tradewind/cli/index.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { readableId } from '@tradewind/messages/readable-id.ts';
import { formatGroupedMoney } from '../amount.ts';

/** An order as the API shows it. */
export interface Order {
  orderId: string;
  customerId: string;
  status: 'placed' | 'confirmed' | 'cancelled';
  saga?: string;
  lines: { productId: string; quantity: number; unitPrice: Money }[];
  total: Money;
  reason?: string;
  detail?: string;
  placedAt: string;
  settledAt?: string;
  version: number;
}

/** An order for people. */
export function formatOrder({
  orderId,
  customerId,
  status,
  saga,
  lines,
  total,
  reason,
  detail,
  placedAt,
  settledAt,
}: Order): string {
  const priced = lines.map(
    ({ productId, quantity, unitPrice }) =>
      `${quantity} × ${readableId(productId)} at ${formatGroupedMoney(unitPrice)}`,
  );
  return formatFields({
    order: readableId(orderId),
    customer: readableId(customerId),
    status: formatStatus(status, reason),
    detail,
    saga,
    lines: priced.join(', '),
    total: formatGroupedMoney(total),
    placed: placedAt,
    settled: settledAt,
  });
}

/** `cancelled: stock-rejected` */
export function formatStatus(status: string, reason: string | undefined): string {
  return reason === undefined ? status : `${status}: ${reason}`;
}
