import type { ChargeResult, RefundResult } from '../domain/payment.ts';
import { paymentKey, providerErrors, type Charge, type ProviderAdapter } from './port.ts';

/**
 * Charges an order. If it may have been charged before, looks up first whether it was.
 * @throws CodedError `provider-unavailable` · `provider-timeout`
 */
export async function chargeOnce(
  provider: ProviderAdapter,
  charge: Omit<Charge, 'key'>,
  again: boolean,
): Promise<ChargeResult> {
  const key = paymentKey(charge.orderId);
  const found = again ? await provider.lookup(key) : { status: 'none' as const };
  const outcome = found.status === 'none' ? await provider.charge({ ...charge, key }) : found;
  switch (outcome.status) {
    case 'taken':
    case 'refunded':
      return { status: 'taken', reference: outcome.reference };
    case 'declined':
    case 'closed':
      return { status: outcome.status };
  }
}

/**
 * Refunds an order, or bars its charge. A permanent refusal is a result, not an error.
 * @throws CodedError `provider-unavailable` · `provider-timeout`
 */
export async function refundOnce(provider: ProviderAdapter, orderId: string): Promise<RefundResult> {
  try {
    return await provider.refund(paymentKey(orderId));
  } catch (error) {
    if (!providerErrors.is(error, 'refund-refused')) throw error;
    return { status: 'refused', detail: error.message };
  }
}
