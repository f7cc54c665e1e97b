import { formatFields } from '@tradewind/cli/index.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { formatGroupedMoney } from '@tradewind/contracts/shown-money.ts';
import type { NameOf } from './names.ts';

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

/** Formats an order as text. */
export function formatOrder(
  {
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
    refunded,
  }: Order & { refunded?: Money },
  nameOf: NameOf,
): string {
  const priced = lines.map(
    ({ productId, quantity, unitPrice }) => `${quantity} × ${nameOf(productId)} at ${formatGroupedMoney(unitPrice)}`,
  );
  return formatFields({
    order: nameOf(orderId),
    customer: nameOf(customerId),
    status: formatStatus(status, reason),
    detail,
    saga,
    lines: priced.join(', '),
    total: formatGroupedMoney(total),
    refunded: refunded && formatGroupedMoney(refunded),
    placed: placedAt,
    settled: settledAt,
  });
}

/** Formats an order's status with its reason, such as `cancelled: stock-rejected`. */
export function formatStatus(status: string, reason: string | undefined): string {
  return reason === undefined ? status : `${status}: ${reason}`;
}
