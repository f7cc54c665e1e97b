import { customers } from '@tradewind/contracts/customers.ts';
import { customerId } from '@tradewind/contracts/ids.ts';
import { aggregate, money, Refusal, withLocalCommands, z, type DataOf } from 'tradewind';

/** The contract, with the commands that only this service's routes send. */
export const accounts = withLocalCommands(customers, {
  RegisterCustomer: z.object({ customerId, name: z.string(), creditLimit: money, revolving: z.boolean().optional() }),
  ChangeCreditLimit: z.object({ customerId, creditLimit: money }),
});

/**
 * Credit of one customer: limit = available + reserved + used, in minor units of one currency. `reserved` has open
 * orders only. `barred` has the orders whose release arrived before their reservation, which is then refused. The runtime does
 * that for an ordinary saga, but the order saga keeps its first messages, whose releases do not name their reservations.
 */
export type Customer = { barred: string[] } & ({ status: 'absent' } | Account);

export interface Account {
  status: 'registered';
  name: string;
  currency: string;
  limit: number;
  reserved: { orderId: string; amount: number }[];
  used: number;
  /** Set if the credit is revolving, so that a paid order frees its credit. */
  revolving?: true;
  /** The ids of the refunds whose `RestoreCredit` command has been answered. */
  restored?: string[];
}

type Credit = DataOf<typeof customers.ReserveCredit>;

export const customer = aggregate(accounts, 'customer', {
  id: 'customerId',
  initial: { status: 'absent', barred: [] } as Customer,
  snapshots: '1',
  // Stored streams have answers that a hand-written handler gave, without receipts. A new aggregate needs no such line.
  replaces: 'handler',
  // An order must not wait for the key of its customer's name.
  leavesSealed: true,
  // A reader that has parked an event of an order then also holds back the events of that order's refunds.
  correlatedBy: 'orderId',

  decide: {
    RegisterCustomer({ revolving, ...data }, { status }) {
      if (status === 'registered') throw new Refusal('customer-exists', 'This customer is registered already.');
      const registered = customers.CustomerRegistered(data);
      return revolving ? [registered, customers.RevolvingCreditGranted({ customerId: data.customerId })] : registered;
    },

    ChangeCreditLimit(data, state) {
      if (state.status === 'absent') throw new Refusal('customer-unknown', 'There is no such customer.');
      const { amount, currency } = data.creditLimit;
      if (currency !== state.currency)
        throw new Refusal('currency-mismatch', `This customer's credit is in ${state.currency}.`);
      const taken = reservedCredit(state) + state.used;
      if (amount < taken) throw new Refusal('credit-limit-too-low', `${taken} is reserved or used already.`);
      return amount === state.limit ? [] : customers.CreditLimitChanged(data);
    },

    ReserveCredit(credit, state) {
      if (findReservation(credit, state) && !state.barred.includes(credit.orderId)) return [];
      const reason = findRejection(credit, state);
      return reason ? customers.CreditRejected({ ...credit, reason }) : customers.CreditReserved(credit);
    },

    ReleaseCredit(credit, state) {
      if (state.barred.includes(credit.orderId)) return [];
      return customers.CreditReleased(findReservation(credit, state) ?? withAmount(credit, 0));
    },

    // The saga uses credit only after the payment, so revolving credit is repaid in the same commit.
    UseCredit(credit, state) {
      const reserved = findReservation(credit, state);
      if (!reserved || state.status === 'absent') return [];
      const used = customers.CreditUsed(reserved);
      return state.revolving ? [used, customers.CreditRepaid(reserved)] : used;
    },

    // Revolving credit is free already, so a refund restores 0 of it.
    RestoreCredit(refund, state) {
      const { used = 0, restored = [] } = state.status === 'registered' ? state : {};
      if (restored.includes(refund.refundId)) return [];
      return customers.CreditRestored(withAmount(refund, Math.min(refund.amount.amount, used)));
    },
  },

  evolve: {
    CustomerRegistered: ({ barred }, { name, creditLimit: { amount, currency } }) => ({
      status: 'registered',
      name,
      currency,
      limit: amount,
      reserved: [],
      used: 0,
      barred,
    }),
    RevolvingCreditGranted: (state) => change(state, () => ({ revolving: true })),
    CreditLimitChanged: (state, { creditLimit }) => change(state, () => ({ limit: creditLimit.amount })),
    CreditReserved: (state, { orderId, amount: { amount } }) =>
      change(state, ({ reserved }) => ({ reserved: [...reserved, { orderId, amount }] })),
    CreditRejected: (state, { orderId }) => ({ ...state, barred: state.barred.filter((each) => each !== orderId) }),
    CreditReleased: (state, credit) =>
      findReservation(credit, state)
        ? withoutReservation(credit, state)
        : { ...state, barred: [...state.barred, credit.orderId] },
    CreditUsed: (state, credit) =>
      change(withoutReservation(credit, state), ({ used }) => ({ used: used + credit.amount.amount })),
    CreditRepaid: (state, { amount }) => change(state, ({ used }) => ({ used: used - amount.amount })),
    CreditRestored: (state, { amount, refundId }) =>
      change(state, ({ used, restored = [] }) => ({ used: used - amount.amount, restored: [...restored, refundId] })),
  },
});

/** Returns the credit that is reserved for open orders, in minor units. */
export function reservedCredit({ reserved }: Account): number {
  return reserved.reduce((sum, each) => sum + each.amount, 0);
}

/** Returns the credit that can still be reserved, in minor units. */
export function availableCredit(state: Account): number {
  return state.limit - reservedCredit(state) - state.used;
}

function findRejection(credit: Credit, state: Customer) {
  if (state.barred.includes(credit.orderId)) return 'released-before-reserved';
  if (state.status === 'absent') return 'customer-unknown';
  if (credit.amount.currency !== state.currency) return 'currency-mismatch';
  return credit.amount.amount > availableCredit(state) ? 'credit-insufficient' : undefined;
}

/** Returns an order's credit with the amount that is reserved for it; undefined if none is. */
function findReservation(credit: Credit, state: Customer): Credit | undefined {
  if (state.status === 'absent') return undefined;
  const found = state.reserved.find(({ orderId }) => orderId === credit.orderId);
  return found && { ...credit, amount: { amount: found.amount, currency: state.currency } };
}

function withoutReservation({ orderId }: Credit, state: Customer): Customer {
  return change(state, ({ reserved }) => ({ reserved: reserved.filter((each) => each.orderId !== orderId) }));
}

function withAmount<Data extends Credit>(data: Data, amount: number): Data {
  return { ...data, amount: { ...data.amount, amount } };
}

/** Changes fields of a registered customer. */
function change(state: Customer, fields: (account: Account) => Partial<Account>): Customer {
  return state.status === 'absent' ? state : { ...state, ...fields(state) };
}
