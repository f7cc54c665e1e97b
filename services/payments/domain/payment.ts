import type { Decider } from '@tradewind/messages/decider.ts';
import type { CommandOf, EventOf, PaymentEvent } from '@tradewind/contracts/catalogue.ts';
import { toDetail } from '@tradewind/declaration/commands/engine-events.ts';
import type { Money } from 'tradewind';

/** The provider's answer to a charge. `closed`: a refund came first, so this key is never charged. */
export type ChargeResult = { status: 'taken'; reference: string } | { status: 'declined' } | { status: 'closed' };

/** The provider's answer to a refund. `nothing-taken`: no money was taken under this key, and none will be. */
export type RefundResult =
  | { status: 'refunded'; amount: Money; reference: string }
  | { status: 'nothing-taken' }
  | { status: 'refused'; detail: string };

/** The provider's answer to the refund of a confirmed order. */
export type ReturnResult = { status: 'refunded'; reference?: string } | { status: 'refused'; detail: string };

type Repayment = CommandOf<'ReturnPayment'>['data'];

/** A command with the provider's answer. */
export type PaymentCommand =
  | { type: 'TakePayment'; data: { orderId: string; amount: Money; result: ChargeResult } }
  | { type: 'RefundPayment'; data: { orderId: string; result: RefundResult } }
  | { type: 'ReturnPayment'; data: Repayment & { result: ReturnResult } };

/** The payment of one order. `barred`: the refund arrived before the charge, which is declined when it arrives. */
export type Payment =
  | { status: 'absent' }
  /** The payment was taken. `returns` has the refunded amount in minor units, by refund id. */
  | { status: 'taken'; amount: Money; reference: string; returns?: Record<string, number> }
  | { status: 'declined'; amount: Money }
  | { status: 'barred' }
  | { status: 'refunded'; amount: Money; reference?: string };

export const payment: Decider<PaymentCommand, PaymentEvent, Payment> = {
  decide,
  evolve,
  initial: { status: 'absent' },
};

/** The amount of a refund without a charge, whose currency is unknown. XXX is ISO 4217's "no currency". */
const NO_MONEY: Money = { amount: 0, currency: 'XXX' };

/** Whether the provider must be asked. In other states the payment's own state decides. */
export function needsProvider(type: PaymentCommand['type'], { status }: Payment): boolean {
  return status === 'absent' || (type === 'RefundPayment' && status === 'taken');
}

function decide(command: PaymentCommand, state: Payment): PaymentEvent[] {
  if (command.type === 'ReturnPayment') return giveBack(command.data, state);
  return command.type === 'TakePayment' ? take(command.data, state) : refund(command.data, state);
}

function take(
  { orderId, amount, result }: { orderId: string; amount: Money; result: ChargeResult },
  state: Payment,
): PaymentEvent[] {
  const decline = (reason: EventOf<'PaymentDeclined'>['data']['reason']): PaymentEvent[] => [
    { type: 'PaymentDeclined', data: { orderId, amount, reason } },
  ];
  if (state.status === 'barred') return decline('refunded-before-taken');
  if (state.status !== 'absent') return [];
  switch (result.status) {
    case 'taken':
      return [taken(orderId, amount, result.reference)];
    case 'declined':
      return decline('card-declined');
    case 'closed':
      return decline('refunded-before-taken');
  }
}

/** Records a refund. It always answers, because the saga waits. If nothing was taken, it refunds 0. */
function refund({ orderId, result }: { orderId: string; result: RefundResult }, state: Payment): PaymentEvent[] {
  switch (state.status) {
    case 'absent':
      // The provider may have a charge that is not recorded here: its handler may have crashed, or not appended yet.
      return result.status === 'refunded'
        ? [taken(orderId, result.amount, result.reference), refunded(orderId, result)]
        : nothingTaken(orderId, result);
    case 'taken':
      return result.status === 'refunded'
        ? [refunded(orderId, result)]
        : [failed(orderId, result.status === 'refused' ? result.detail : 'The provider knows of no such charge.')];
    case 'declined':
      return [{ type: 'PaymentRefunded', data: { orderId, amount: { ...state.amount, amount: 0 } } }];
    default:
      return [];
  }
}

function giveBack({ result, ...data }: Repayment & { result: ReturnResult }, state: Payment): PaymentEvent[] {
  if (state.status === 'taken' && state.returns?.[data.refundId] !== undefined) return [];
  return result.status === 'refused'
    ? [{ type: 'PaymentReturnRefused', data: { ...data, detail: toDetail(result.detail) } }]
    : [
        {
          type: 'PaymentReturned',
          data: { ...data, ...(result.reference !== undefined && { providerReference: result.reference }) },
        },
      ];
}

function nothingTaken(orderId: string, result: Exclude<RefundResult, { status: 'refunded' }>): PaymentEvent[] {
  return result.status === 'refused'
    ? [failed(orderId, result.detail)]
    : [{ type: 'PaymentRefunded', data: { orderId, amount: NO_MONEY } }];
}

function taken(orderId: string, amount: Money, providerReference: string): PaymentEvent {
  return { type: 'PaymentTaken', data: { orderId, amount, providerReference } };
}

function refunded(orderId: string, { amount, reference }: { amount: Money; reference: string }): PaymentEvent {
  return { type: 'PaymentRefunded', data: { orderId, amount, providerReference: reference } };
}

function failed(orderId: string, detail: string): PaymentEvent {
  return { type: 'RefundFailed', data: { orderId, detail: detail.slice(0, 500) } };
}

function evolve(state: Payment, event: PaymentEvent): Payment {
  switch (event.type) {
    case 'PaymentTaken':
      return { status: 'taken', amount: event.data.amount, reference: event.data.providerReference };
    case 'PaymentDeclined':
      return state.status === 'barred'
        ? { status: 'refunded', amount: { ...event.data.amount, amount: 0 } }
        : { status: 'declined', amount: event.data.amount };
    case 'PaymentRefunded': {
      if (state.status === 'absent') return { status: 'barred' };
      const { amount, providerReference } = event.data;
      return { status: 'refunded', amount, ...(providerReference !== undefined && { reference: providerReference }) };
    }
    case 'RefundFailed':
      return state;
    default:
      return withReturn(state, event);
  }
}

function withReturn(state: Payment, { type, data }: EventOf<'PaymentReturned' | 'PaymentReturnRefused'>): Payment {
  if (state.status !== 'taken') return state;
  return {
    ...state,
    returns: { ...state.returns, [data.refundId]: type === 'PaymentReturned' ? data.amount.amount : 0 },
  };
}
