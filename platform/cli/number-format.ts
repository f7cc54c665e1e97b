import { formatMoney } from '@tradewind/messages/format-money.ts';
import type { Money } from '@tradewind/messages/money.ts';

/** `1,250` */
export function formatNumber(value: number): string {
  return value.toLocaleString('en');
}

/** `1 order`, `2,000 orders` */
export function formatCount(value: number, what: string): string {
  return `${formatNumber(value)} ${what}${value === 1 ? '' : 's'}`;
}

/** `EUR 1,250.00`: not for what is read back. */
export function formatGroupedMoney(value: Money): string {
  return formatMoney(value).replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ','));
}
