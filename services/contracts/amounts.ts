import { formatMoney } from '@tradewind/messages/format-money.ts';
import { MAX_AMOUNT } from '@tradewind/messages/money.ts';

/** The largest amount, in minor units, that release 0.2.0 accepts in a message. Larger ones need `LARGE_AMOUNTS=true`. */
export const RELEASED_MAX_AMOUNT = 9_000_000_000;

/** Describes an amount limit in a currency, and names the setting that raises it, if one does. */
export function describeLimit(amount: number, currency: string): string {
  const cure = amount < MAX_AMOUNT ? ', unless the platform runs with LARGE_AMOUNTS=true' : '';
  return `${formatMoney({ amount, currency })}${cure}`;
}
