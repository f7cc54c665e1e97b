import { decodeEvent, decodeEventName } from '@tradewind/contracts/codec.ts';
import type { Review } from 'tradewind';
import { CodedError } from 'tradewind/messages/errors.ts';
import { paymentKey, type ProviderAdapter } from './port.ts';

/** The provider is asked about this many payments at most. */
const NEWEST = 10_000;
/**
 * The comparison ends after this many consecutive payments agree with the provider's records. If those were restored
 * from a backup, the missing entries are consecutive.
 */
const AGREEING = 200;

type Status = 'taken' | 'refunded';

/**
 * Reports the payments that the provider's own records (its book) lack, as when the provider has restored a backup.
 * Nothing is charged again: only the provider can tell whether the money has moved.
 */
export async function compareBook(provider: Pick<ProviderAdapter, 'lookup'>, review: Review): Promise<void> {
  let agreeing = 0;
  const payments = [...(await readNewest(review))].reverse();
  for (const [orderId, status] of payments) {
    const key = paymentKey(orderId);
    const found = await provider.lookup(key).catch(describeFailure);
    if (typeof found === 'string') return review.disagrees(key, `The provider cannot be asked (${found}).`);
    // The provider records a refund before we append its event, so `refunded` there is no disagreement.
    const agrees = found.status === status || found.status === 'refunded';
    if (!agrees) review.disagrees(key, `The payment is ${status}, but the provider's book says: ${found.status}.`);
    agreeing = agrees ? agreeing + 1 : 0;
    if (agreeing === AGREEING) return;
  }
  if (payments.length === NEWEST) review.disagrees('provider', `Only the newest ${NEWEST} payments were compared.`);
}

/** Returns the status of the `NEWEST` most recently charged or refunded payments, by order id, oldest first. */
async function readNewest(review: Review): Promise<Map<string, Status>> {
  for (const hours of [1, 24, 30 * 24]) {
    const newest = await readSince(review, review.settledBefore - hours * 3_600_000);
    if (newest.size === NEWEST) return newest;
  }
  return readSince(review, 0);
}

async function readSince(review: Review, since: number): Promise<Map<string, Status>> {
  const newest = new Map<string, Status>();
  const note = (orderId: string, status: Status) => {
    newest.delete(orderId);
    newest.set(orderId, status);
    if (newest.size > NEWEST) newest.delete(newest.keys().next().value ?? '');
  };
  for await (const page of review.events('payments', since))
    for (const envelope of page) {
      const name = decodeEventName(envelope);
      if (name !== 'PaymentTaken' && name !== 'PaymentRefunded') continue;
      const { orderId, amount } = decodeEvent<typeof name>(envelope).data;
      if (amount.amount > 0) note(orderId, name === 'PaymentTaken' ? 'taken' : 'refunded');
    }
  return newest;
}

function describeFailure(error: unknown): string {
  return error instanceof CodedError ? error.code : 'its adapter failed';
}
