import type { CommandOf, CustomerEvent, EventOf } from '@tradewind/contracts/catalogue.ts';
import { Refusal, type Decider } from '@tradewind/messages/decider.ts';
import type { Money } from '@tradewind/messages/money.ts';

export type CustomerCommand =
  | {
      type: 'RegisterCustomer';
      data: { customerId: string; name: string; creditLimit: Money; revolving?: boolean | undefined };
    }
  | { type: 'ChangeCreditLimit'; data: { customerId: string; creditLimit: Money } }
  | CommandOf<'ReserveCredit' | 'ReleaseCredit' | 'UseCredit' | 'RestoreCredit'>;

type CreditRequest = CommandOf<'ReserveCredit'>['data'];
type CreditRejectionReason = EventOf<'CreditRejected'>['data']['reason'];

/**
 * Credit of one customer: limit = available + reserved + used, in minor units of one currency. `reserved` has open
 * orders only. `barred` has the orders whose release arrived before their reservation: the reservation is refused when
 * it arrives. A customer who is not registered can have barred orders too.
 */
export type Customer = { barred: string[] } & (
  | { status: 'absent' }
  | {
      status: 'registered';
      name: string;
      currency: string;
      limit: number;
      reserved: CreditReservation[];
      used: number;
      /** Set if the credit is revolving, so that a paid order frees its credit. */
      revolving?: true;
      /** The ids of the refunds whose `RestoreCredit` command has been answered. */
      restored?: string[];
    }
);
interface CreditReservation {
  orderId: string;
  amount: number;
}

type RegisteredCustomer = Extract<Customer, { status: 'registered' }>;

export const customer: Decider<CustomerCommand, CustomerEvent, Customer> = {
  decide,
  evolve,
  initial: { status: 'absent', barred: [] },
};

/**
 * Decides a customer command.
 * @throws Refusal `customer-exists` · `customer-unknown` · `currency-mismatch` · `credit-limit-too-low`; never for a
 * command of the saga.
 */
function decide(command: CustomerCommand, state: Customer): CustomerEvent[] {
  switch (command.type) {
    case 'RegisterCustomer':
      if (state.status === 'registered') throw new Refusal('customer-exists', 'This customer is registered already.');
      return register(command.data);
    case 'ChangeCreditLimit':
      if (state.status === 'absent') throw new Refusal('customer-unknown', 'There is no such customer.');
      return changeLimit(command.data, state);
    case 'ReserveCredit':
      return reserve(command.data, state);
    case 'ReleaseCredit':
      return release(command.data, state);
    case 'UseCredit':
      return use(command.data, state);
    case 'RestoreCredit':
      return restore(command.data, state);
  }
}

function register({
  revolving,
  ...data
}: Extract<CustomerCommand, { type: 'RegisterCustomer' }>['data']): CustomerEvent[] {
  const registered: CustomerEvent = { type: 'CustomerRegistered', data };
  return revolving
    ? [registered, { type: 'RevolvingCreditGranted', data: { customerId: data.customerId } }]
    : [registered];
}

function changeLimit(data: { customerId: string; creditLimit: Money }, state: RegisteredCustomer): CustomerEvent[] {
  const { amount, currency } = data.creditLimit;
  if (currency !== state.currency)
    throw new Refusal('currency-mismatch', `This customer's credit is in ${state.currency}.`);
  const taken = reservedCredit(state) + state.used;
  if (amount < taken) throw new Refusal('credit-limit-too-low', `${taken} is reserved or used already.`);
  return amount === state.limit ? [] : [{ type: 'CreditLimitChanged', data }];
}

function reserve(credit: CreditRequest, state: Customer): CustomerEvent[] {
  const reject = (reason: CreditRejectionReason): CustomerEvent[] => [
    { type: 'CreditRejected', data: { ...credit, reason } },
  ];
  if (state.barred.includes(credit.orderId)) return reject('released-before-reserved');
  if (state.status === 'absent') return reject('customer-unknown');
  if (findReservation(credit.orderId, state)) return [];
  if (credit.amount.currency !== state.currency) return reject('currency-mismatch');
  if (credit.amount.amount > availableCredit(state)) return reject('credit-insufficient');
  return [{ type: 'CreditReserved', data: credit }];
}

/**
 * Releases an order's credit. It always answers, because the saga waits. An order without a reservation releases 0 and
 * is barred.
 */
function release(credit: CreditRequest, state: Customer): CustomerEvent[] {
  const { orderId, customerId } = credit;
  if (state.barred.includes(orderId)) return [];
  const amount = findReservation(orderId, state)?.amount ?? 0;
  const currency = amount > 0 && state.status === 'registered' ? state.currency : credit.amount.currency;
  return [{ type: 'CreditReleased', data: { customerId, orderId, amount: { amount, currency } } }];
}

/**
 * Turns reserved credit into used credit. The saga does so only after the payment, so revolving credit is repaid in the
 * same commit.
 */
function use({ orderId, customerId }: CreditRequest, state: Customer): CustomerEvent[] {
  const open = findReservation(orderId, state);
  if (!open || state.status === 'absent') return [];
  const data = { customerId, orderId, amount: { amount: open.amount, currency: state.currency } };
  const used: CustomerEvent = { type: 'CreditUsed', data };
  return state.revolving ? [used, { type: 'CreditRepaid', data }] : [used];
}

/**
 * Restores credit for a refund. It always answers, because the saga waits. Revolving credit is already free, so a
 * refund restores 0 of it.
 */
function restore(refund: CommandOf<'RestoreCredit'>['data'], state: Customer): CustomerEvent[] {
  const { used = 0, restored = [] } = state.status === 'registered' ? state : {};
  if (restored.includes(refund.refundId)) return [];
  const amount = { ...refund.amount, amount: Math.min(refund.amount.amount, used) };
  return [{ type: 'CreditRestored', data: { ...refund, amount } }];
}

function evolve(state: Customer, event: CustomerEvent): Customer {
  switch (event.type) {
    case 'CustomerRegistered': {
      const {
        name,
        creditLimit: { amount, currency },
      } = event.data;
      return { status: 'registered', name, currency, limit: amount, reserved: [], used: 0, barred: state.barred };
    }
    case 'CreditRejected':
      return { ...state, barred: state.barred.filter((each) => each !== event.data.orderId) };
    case 'CreditReleased':
      return findReservation(event.data.orderId, state)
        ? withoutReservation(event.data.orderId, state)
        : { ...state, barred: [...state.barred, event.data.orderId] };
    default:
      return state.status === 'registered' ? evolveCredit(state, event) : state;
  }
}

function evolveCredit(
  state: RegisteredCustomer,
  event: Exclude<CustomerEvent, EventOf<'CustomerRegistered' | 'CreditRejected' | 'CreditReleased'>>,
): Customer {
  switch (event.type) {
    case 'RevolvingCreditGranted':
      return { ...state, revolving: true };
    case 'CreditLimitChanged':
      return { ...state, limit: event.data.creditLimit.amount };
    case 'CreditReserved':
      return {
        ...state,
        reserved: [...state.reserved, { orderId: event.data.orderId, amount: event.data.amount.amount }],
      };
    case 'CreditUsed':
      return withoutReservation(event.data.orderId, { ...state, used: state.used + event.data.amount.amount });
    case 'CreditRepaid':
      return { ...state, used: state.used - event.data.amount.amount };
    case 'CreditRestored': {
      const { amount, refundId } = event.data;
      return { ...state, used: state.used - amount.amount, restored: [...(state.restored ?? []), refundId] };
    }
  }
}

function withoutReservation(orderId: string, state: Customer): Customer {
  return state.status === 'absent'
    ? state
    : { ...state, reserved: state.reserved.filter((each) => each.orderId !== orderId) };
}

function findReservation(orderId: string, state: Customer): CreditReservation | undefined {
  return state.status === 'absent' ? undefined : state.reserved.find((each) => each.orderId === orderId);
}

/** Returns the credit that is reserved for open orders, in minor units. */
export function reservedCredit(state: RegisteredCustomer): number {
  return state.reserved.reduce((sum, each) => sum + each.amount, 0);
}

/** Returns the credit that can still be reserved, in minor units. */
export function availableCredit(state: RegisteredCustomer): number {
  return state.limit - reservedCredit(state) - state.used;
}
