import { minorUnitDigits } from '@tradewind/messages/minor-units.ts';
import type { Money } from './api.ts';

/** As the reader's language writes it, with the digits of ISO 4217: browsers have others for some currencies. */
export function formatMoney({ amount, currency }: Money): string {
  const digits = minorUnitDigits(currency);
  return new Intl.NumberFormat(undefined, {
    style: 'currency',
    currency,
    minimumFractionDigits: digits,
    maximumFractionDigits: digits,
  }).format(amount / 10 ** digits);
}

export function formatCount(n: number | null | undefined): string {
  return n === undefined || n === null ? '–' : n.toLocaleString();
}

export function formatTime(time: string): string {
  return new Date(time).toLocaleTimeString();
}

/** To the millisecond, for what happens within one second. */
export function formatExactTime(time: string): string {
  return new Date(time).toLocaleTimeString(undefined, {
    hour: '2-digit',
    minute: '2-digit',
    second: '2-digit',
    fractionalSecondDigits: 3,
  });
}
