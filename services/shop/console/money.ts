import { minorUnitDigits } from '@tradewind/messages/minor-units.ts';

export interface Money {
  amount: number;
  currency: string;
}

/**
 * Formats an amount in the reader's language, with the decimals of ISO 4217, since browsers have others for some
 * currencies.
 */
export function formatMoney({ amount, currency }: Money): string {
  const digits = minorUnitDigits(currency);
  return new Intl.NumberFormat(undefined, {
    style: 'currency',
    currency,
    minimumFractionDigits: digits,
    maximumFractionDigits: digits,
  }).format(amount / 10 ** digits);
}
