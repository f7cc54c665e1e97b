import type { EventName, EventOf } from '@tradewind/contracts/catalogue.ts';
import { formatMoney, type Money } from 'tradewind';
import { sagaSteps } from './saga-state.ts';

type Summaries = { [Name in EventName]?: (data: EventOf<Name>['data']) => string };

/**
 * The summary text that is stored for any cancellation on request. `correctRequester` replaces it when a trail is read,
 * unless the customer is known to have asked.
 */
export const CUSTOMER_ASKED = 'the customer asked for it';

const REASON_TEXTS = {
  'requested-by-customer': CUSTOMER_ASKED,
  'credit-rejected': 'credit was rejected',
  'stock-rejected': 'stock was rejected',
  'payment-declined': 'the payment was declined',
  'step-timed-out': 'a step timed out',
  'customer-unknown': 'there is no such customer',
  'credit-insufficient': 'the credit does not suffice',
  'currency-mismatch': 'the credit is in another currency',
  'released-before-reserved': 'it was released before',
  'product-unknown': 'there is no such product',
  'stock-insufficient': 'there is not enough stock',
  'card-declined': 'the card was declined',
  'refunded-before-taken': 'it was refunded before',
};

/**
 * Whether an amount is zero. A release or refund of 0 found nothing to undo, so the reservation or charge is refused if
 * it arrives later.
 */
const isZero = (amount: Money): boolean => amount.amount === 0;

const summaries = {
  OrderPlaced: ({ lines, total }) =>
    `Order placed: ${count(units(lines), 'unit')} of ${count(lines.length, 'product')}, ${formatMoney(total)}`,
  OrderConfirmed: ({ total }) => `Order confirmed at ${formatMoney(total)}`,
  OrderCancelled: ({ reason, detail }) => `Order cancelled: ${REASON_TEXTS[reason]}${detail ? ` (${detail})` : ''}`,
  SagaStarted: () => 'Saga started with reserving credit',
  SagaStepDone: ({ step }) => `Saga: ${sagaSteps[step].text} is done`,
  SagaStepResent: ({ step, attempt }) =>
    `Saga: no answer in time, ${sagaSteps[step].text} asked for again (attempt ${attempt})`,
  SagaCompensating: ({ reason, steps }) =>
    `Saga compensates, since ${REASON_TEXTS[reason]}: ${steps.map((step) => sagaSteps[step].text).join(', then ') || 'nothing to give back'}`,
  SagaParked: ({ step, detail }) => `Saga parked, ${sagaSteps[step].text} failed for good: ${detail}`,
  SagaResumed: ({ step, by }) => `Saga resumed by ${by} with ${sagaSteps[step].text}`,
  SagaEnded: ({ outcome }) => `Saga ended, order ${outcome}`,
  CreditReserved: ({ amount }) => `Credit of ${formatMoney(amount)} reserved`,
  CreditRejected: ({ amount, reason }) => `Credit of ${formatMoney(amount)} rejected: ${REASON_TEXTS[reason]}`,
  CreditReleased: ({ amount }) =>
    isZero(amount) ? 'No credit to release; a late reservation is barred' : `Credit of ${formatMoney(amount)} released`,
  CreditUsed: ({ amount }) => `Credit of ${formatMoney(amount)} used`,
  CreditRepaid: ({ amount }) => `Credit of ${formatMoney(amount)} is free again, since the order is paid`,
  StockReserved: ({ lines }) => `Stock reserved: ${count(units(lines), 'unit')} of ${count(lines.length, 'product')}`,
  StockRejected: ({ reason, productIds }) =>
    `Stock rejected: ${REASON_TEXTS[reason]}${productIds.length ? ` (${productIds.join(', ')})` : ''}`,
  StockReleased: ({ lines }) =>
    lines.length
      ? `Stock released: ${count(units(lines), 'unit')}`
      : 'No stock to release; a late reservation is barred',
  StockSold: ({ lines }) => `Stock sold: ${count(units(lines), 'unit')}`,
  PaymentTaken: ({ amount, providerReference }) => `Payment of ${formatMoney(amount)} taken (${providerReference})`,
  PaymentDeclined: ({ amount, reason }) => `Payment of ${formatMoney(amount)} declined: ${REASON_TEXTS[reason]}`,
  PaymentRefunded: ({ amount }) =>
    isZero(amount) ? 'No payment to refund; a late charge is barred' : `Payment of ${formatMoney(amount)} refunded`,
  RefundFailed: ({ detail }) => `Refund failed for good: ${detail}`,
  RefundRequested: ({ refundId, lines, amount, reason }) =>
    `Refund ${refundId} requested: ${count(units(lines), 'unit')}, ${formatMoney(amount)}${reason ? ` (${reason})` : ''}`,
  OrderRefunded: ({ refundId, amount }) => `Refund ${refundId} of ${formatMoney(amount)} is paid`,
  RefundRejected: ({ refundId, detail }) => `Refund ${refundId} rejected: ${detail}`,
  PaymentReturned: ({ amount, providerReference }) =>
    `Payment of ${formatMoney(amount)} returned${providerReference ? ` (${providerReference})` : ''}`,
  PaymentReturnRefused: ({ amount, detail }) => `Return of ${formatMoney(amount)} refused: ${detail}`,
  CreditRestored: ({ amount }) =>
    isZero(amount) ? 'No credit to restore' : `Credit of ${formatMoney(amount)} restored`,
  StockReturned: ({ lines }) =>
    lines.length ? `Stock returned: ${count(units(lines), 'unit')}` : 'No stock comes back',
} satisfies Summaries;

/** The name of an event that an audit trail tells. */
type Told = keyof typeof summaries;
export type ToldData = EventOf<Told>['data'];

/** Returns the same value under the name of each event that an audit trail tells. */
export function toldEvents<Value>(value: Value): Record<Told, Value> {
  return Object.fromEntries(Object.keys(summaries).map((name) => [name, value])) as Record<Told, Value>;
}

/** Summarises an event in plain words. The audit trail stores this text, so a change needs a new `version` of that view. */
export function summarize(name: string, data: ToldData): string {
  const say = summaries[name as Told] as (data: ToldData) => string;
  return toPlainText(say(data));
}

/** Removes NUL and lone surrogates from free text. */
export function toPlainText(text: string): string {
  return text.replaceAll('\0', '').toWellFormed();
}

function units(lines: { quantity: number }[]): number {
  return lines.reduce((sum, line) => sum + line.quantity, 0);
}

function count(n: number, what: string): string {
  return `${n} ${what}${n === 1 ? '' : 's'}`;
}
