import { behaviourOf } from './behaviour.ts';
import type { ChargeRecord, PartRefundRecord } from './charge-store.ts';
import type { ChargeOutcome, LookupOutcome, PartRefund, ProviderCallback } from '../provider/port.ts';

const DECLINED = { status: 'declined', reason: 'card-declined' } as const;

/** Returns the answer to a charge whose key has this record: the first answer, also after a refund. */
export function toChargeOutcome({ status, reference }: ChargeRecord): ChargeOutcome {
  switch (status) {
    case 'taken':
    case 'refunded':
      return { status: 'taken', reference };
    case 'declined':
      return DECLINED;
    case 'closed':
      return { status };
  }
}

export function toLookupOutcome(entry: ChargeRecord | undefined): LookupOutcome {
  switch (entry?.status) {
    case undefined:
      return { status: 'none' };
    case 'taken':
    case 'refunded':
      return { status: entry.status, reference: entry.reference, amount: entry.amount };
    case 'declined':
      return DECLINED;
    case 'closed':
      return { status: 'closed' };
  }
}

/** Returns what the provider's callback says of a charge with this record; undefined if nothing was charged or declined. */
export function toCallback(entry: ChargeRecord): ProviderCallback | undefined {
  const { key, orderId, amount } = entry;
  const outcome = toChargeOutcome(entry);
  return outcome.status === 'closed' ? undefined : { id: `${key}:${outcome.status}`, orderId, amount, outcome };
}

/** Returns why the provider refuses to refund a part of a charge, if it does. */
export function findRefusal(
  { amount }: PartRefund,
  charge: ChargeRecord | undefined,
  earlier: PartRefundRecord[],
): string | undefined {
  if (charge?.status !== 'taken') return 'The provider knows of no such charge.';
  if (behaviourOf(charge.paymentMethod) === 'refund-fails' && !charge.refundAllowed)
    return 'The card takes no refunds.';
  const left = earlier.reduce((rest, each) => rest - each.amount, charge.amount.amount);
  return amount.amount > left ? 'The refund is more than is left of the charge.' : undefined;
}
