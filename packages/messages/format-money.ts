import { minorUnitDigits } from './minor-units.ts';
import type { Money } from './money.ts';

/** Formats an amount, such as `EUR 12.05` for 1205 cents, without floating point. */
export function formatMoney({ amount, currency }: Money): string {
  const decimals = minorUnitDigits(currency);
  if (decimals === 0) return `${currency} ${amount}`;
  const digits = String(amount).padStart(decimals + 1, '0');
  return `${currency} ${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`;
}
