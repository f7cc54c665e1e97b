import type { Money } from 'tradewind';
import { errorCatalogue } from 'tradewind/messages/errors.ts';

/** The port to the payment provider, which moves the money and keeps its own durable records by idempotency key. */
export interface ProviderAdapter {
  /**
   * Takes the money once for each key; later calls get the first answer.
   * @throws CodedError `provider-unavailable` (canRetry; nothing was done) · `provider-timeout` (canRetry;
   *   the effect is unknown: call again)
   */
  charge(charge: Charge): Promise<ChargeOutcome>;

  /**
   * Looks up the provider's record of a key.
   * @throws CodedError as `charge`
   */
  lookup(key: string): Promise<LookupOutcome>;

  /**
   * Refunds what was taken under a key, once. If nothing was taken, it closes the key: a later charge takes nothing.
   * @throws CodedError as `charge`, and `refund-refused` (permanent: a person must look into it)
   */
  refund(key: string): Promise<RefundOutcome>;

  /**
   * Gives back a part of a charge, or all of it, and never more than is left. A key keeps its first answer, also a refusal.
   * @throws CodedError as `charge`
   */
  refundPart(refund: PartRefund): Promise<PartRefundOutcome>;

  /**
   * Reads the charge outcome from a request to `POST /payments/provider-callbacks`. Anybody can send such a request, so
   * trust only what the provider confirms, or has signed.
   * @returns undefined if it reports no outcome of a charge of this shop.
   */
  readCallback?(request: { body: Buffer; headers: Record<string, string> }): Promise<ProviderCallback | undefined>;
}

export interface Charge {
  key: string;
  orderId: string;
  amount: Money;
  paymentMethod: string;
}

export interface PartRefund {
  key: string;
  /** The key under which the money was taken. */
  chargeKey: string;
  amount: Money;
}

export type PartRefundOutcome = { status: 'refunded'; reference: string } | { status: 'refused'; detail: string };

export type ChargeOutcome =
  | { status: 'taken'; reference: string }
  | { status: 'declined'; reason: string }
  /** The key is closed, because there was a refund before the charge or since. */
  | { status: 'closed' };

export type LookupOutcome =
  | { status: 'taken' | 'refunded'; reference: string; amount: Money }
  | { status: 'declined'; reason: string }
  | { status: 'closed' }
  | { status: 'none' };

export type RefundOutcome = { status: 'refunded'; reference: string; amount: Money } | { status: 'nothing-taken' };

/** What the provider reports when a charge has an outcome. */
export interface ProviderCallback {
  /** The same for every report of the same outcome. */
  id: string;
  orderId: string;
  amount: Money;
  outcome: { status: 'taken'; reference: string } | { status: 'declined' };
}

/** Returns the idempotency key of an order's payment: an order is charged once. */
export function paymentKey(order: string): string {
  return `payment-${order}`;
}

/** Returns the idempotency key of a refund of a confirmed order. */
export function refundKey(refund: string): string {
  return `refund-${refund}`;
}

export const providerErrors = errorCatalogue('payments', {
  'provider-unavailable': { title: 'The payment provider takes no requests', canRetry: true },
  'provider-timeout': { title: 'The payment provider did not answer in time; the effect is unknown', canRetry: true },
  'refund-refused': { title: 'The payment provider refused the refund permanently', canRetry: false },
});
