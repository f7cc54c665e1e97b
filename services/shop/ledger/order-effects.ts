import type { DomainEvent } from '@tradewind/contracts/catalogue.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { digestLines, addDigests } from './lines-digest.ts';

/** The effects of customers, inventory and payments for one order, as sums of money and digests of lines. */
export type OrderEffects = ReturnType<typeof noEffects>;

export function noEffects() {
  return {
    creditReserved: 0,
    creditReleased: 0,
    creditUsed: 0,
    /** Whether the order reserved credit again, for whichever customer, while its earlier reservation was open. */
    reservedTwice: false,
    stockReserved: 0,
    stockReleased: 0,
    stockSold: 0,
    /** How often a payment was taken. */
    payments: 0,
    paid: 0,
    refunded: 0,
    /** The currencies of the amounts. */
    currencies: [] as string[],
  };
}

export function addEffect(effects: OrderEffects, event: DomainEvent): void {
  const addMoney = (
    to: `credit${'Reserved' | 'Released' | 'Used'}` | 'paid' | 'refunded',
    { amount, currency }: Money,
  ) => {
    effects[to] += amount;
    if (amount > 0 && !effects.currencies.includes(currency)) effects.currencies.push(currency);
  };
  const addLines = (to: `stock${'Reserved' | 'Released' | 'Sold'}`, lines: Parameters<typeof digestLines>[0]) => {
    effects[to] = addDigests(effects[to], digestLines(lines));
  };
  switch (event.type) {
    case 'CreditReserved':
      effects.reservedTwice ||= effects.creditReserved > effects.creditReleased + effects.creditUsed;
      return addMoney('creditReserved', event.data.amount);
    case 'CreditReleased':
      return addMoney('creditReleased', event.data.amount);
    case 'CreditUsed':
      return addMoney('creditUsed', event.data.amount);
    case 'StockReserved':
      return addLines('stockReserved', event.data.lines);
    case 'StockReleased':
      return addLines('stockReleased', event.data.lines);
    case 'StockSold':
      return addLines('stockSold', event.data.lines);
    case 'PaymentTaken':
      effects.payments += 1;
      return addMoney('paid', event.data.amount);
    case 'PaymentRefunded':
      return addMoney('refunded', event.data.amount);
    default:
  }
}
