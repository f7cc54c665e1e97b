import { customers } from '@tradewind/contracts/customers.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { invariant } from '@tradewind/upkeep/ledger/invariant.ts';

interface Credit {
  limit: number;
  reserved: number;
  used: number;
  revolving?: true;
  /** The currency of the customer's first event. */
  currency?: string;
  /** The credit that is reserved and neither released nor used yet, by the order's stream. It is mutated in place. */
  open: Record<string, number>;
  /** What was wrong with the latest event. */
  problem?: string | undefined;
}
interface OrderCredit {
  orderId: string;
  amount: Money;
}

const initial: Credit = { limit: 0, reserved: 0, used: 0, open: {} };

/**
 * The invariant on each customer's credit, checked after each event. Credit that is released or used must be what was
 * reserved for that order.
 */
export const creditAddsUp = invariant('credit limit = available + reserved + used, nothing negative', {
  name: 'credit-adds-up',
  of: 'customers',
  from: [customers],
  // A release of 0 is skipped: it only bars a reservation that had not arrived.
  key: (data, { type }) =>
    type === 'CreditReleased' && 'amount' in data && data.amount.amount === 0
      ? []
      : streamName.customer(data.customerId),
  initial,
  on: {
    CustomerRegistered: (credit, { creditLimit }) => setLimit(cleared(credit), creditLimit),
    CreditLimitChanged: (credit, { creditLimit }) => setLimit(cleared(credit), creditLimit),
    RevolvingCreditGranted: (credit) => ({ ...cleared(credit), revolving: true }),
    CreditReserved: (credit, data) => reserve(cleared(credit), data),
    CreditReleased: (credit, data, { type }) => close(cleared(credit), data, type),
    CreditUsed: (credit, data, { type }) => ({
      ...close(cleared(credit), data, type),
      used: credit.used + data.amount.amount,
    }),
    CreditRepaid: (credit, data) => repay(cleared(credit), data),
    CreditRestored: (credit, { amount }) => ({
      ...inCurrency(cleared(credit), amount),
      used: credit.used - amount.amount,
    }),
  },
  always: true,
  holds({ limit, reserved, used, problem }) {
    const available = limit - reserved - used;
    if (available >= 0 && used >= 0) return problem ?? true;
    return `available ${available}, reserved ${reserved}, used ${used}: nothing may be negative`;
  },
});

/**
 * Clears the previous event's problem. The ledger has recorded that breach already; if the problem stayed in the state,
 * every later order would count as a further breach.
 */
function cleared(credit: Credit): Credit {
  return credit.problem === undefined ? credit : { ...credit, problem: undefined };
}

function setLimit(credit: Credit, limit: Money): Credit {
  return { ...inCurrency(credit, limit), limit: limit.amount };
}

function reserve(credit: Credit, { orderId, amount }: OrderCredit): Credit {
  const order = streamName.order(orderId);
  if (credit.revolving && credit.used > 0)
    return { ...credit, problem: `revolving credit of ${credit.used} is still used, though its orders are paid` };
  if (order in credit.open) return { ...credit, problem: `credit for order ${orderId} was reserved twice` };
  credit.open[order] = amount.amount;
  return { ...inCurrency(credit, amount), reserved: credit.reserved + amount.amount };
}

function close(credit: Credit, { orderId, amount }: OrderCredit, type: string): Credit {
  const order = streamName.order(orderId);
  const open = credit.open[order];
  if (open !== amount.amount)
    return { ...credit, problem: `${type} of ${amount.amount} for order ${orderId}, but ${open ?? 0} was reserved` };
  Reflect.deleteProperty(credit.open, order);
  return { ...inCurrency(credit, amount), reserved: credit.reserved - open };
}

function repay(credit: Credit, { orderId, amount }: OrderCredit): Credit {
  if (!credit.revolving) return { ...credit, problem: `order ${orderId} has freed credit that does not revolve` };
  return { ...inCurrency(credit, amount), used: credit.used - amount.amount };
}

function inCurrency(credit: Credit, { currency }: Money): Credit {
  if ((credit.currency ??= currency) === currency) return credit;
  return { ...credit, problem: `credit in ${currency}, but the limit is in ${credit.currency}` };
}
