import { minorUnitDigits } from './minor-units.ts';
import { MAX_AMOUNT, type Money } from './money.ts';

/** Matches a number such as `1.250`, which means thousands in countries that write a comma before decimals. */
const GROUPED = /^[1-9]\d{0,2}\.\d{3}$/;

/**
 * Reads `12.05` as minor units of the currency (1205 cents), without floating point.
 * @returns undefined if the text is no amount: it has a sign, a comma or more decimals than the currency, or is too large.
 *   `1.250` is refused for currencies with fewer than three decimals, since in many countries it means 1250.
 */
export function parseMoney(text: string, currency: string): Money | undefined {
  const [, whole, part = ''] = /^(\d{1,16})(?:\.(\d{1,4}))?$/.exec(text) ?? [];
  const decimals = minorUnitDigits(currency);
  if (decimals < 3 && GROUPED.test(text)) return undefined;
  const spare = part.slice(decimals);
  if (whole === undefined || /[^0]/.test(spare)) return undefined;
  const amount = Number(whole + part.slice(0, decimals).padEnd(decimals, '0'));
  return amount <= MAX_AMOUNT ? { amount, currency } : undefined;
}
