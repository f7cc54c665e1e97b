import { formatMoney } from '@tradewind/messages/format-money.ts';
import type { Money } from '@tradewind/messages/money.ts';

/** The default currency of amounts on the command line. */
export const DEFAULT_CURRENCY = 'EUR';

/**
 * Formats an amount with thousands separators, such as `EUR 1,250.00`. The result is for display, and cannot be parsed
 * back.
 */
export function formatGroupedMoney(value: Money): string {
  return formatMoney(value).replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ','));
}
