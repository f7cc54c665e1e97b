import type { Money } from 'tradewind';
import type { PartRefundOutcome } from '../provider/port.ts';

/** The simulated provider's own durable records, by idempotency key. The ledger reads them. */
export interface ChargeStore {
  /** Records the outcome of a charge unless the key has a record. @returns the record that the key has now. */
  record(entry: NewChargeRecord): Promise<ChargeRecord>;

  /**
   * Refunds what was taken, or closes a key without a record; changes nothing else.
   * @returns the record that the key has now.
   */
  refund(key: string, at: number): Promise<ChargeRecord>;

  find(key: string): Promise<ChargeRecord | undefined>;

  /** Allows a refund that was refused before. */
  allowRefund(key: string): Promise<void>;

  /** Lists the partial refunds of a charge, oldest first. */
  partRefunds(chargeKey: string): Promise<PartRefundRecord[]>;

  /** Records a partial refund, unless the charge already has one with that number. @returns whether it was recorded. */
  addPartRefund(entry: PartRefundRecord): Promise<boolean>;

  /** Records in the order of their keys, after `after`. */
  list(after: string, limit: number): Promise<ChargeRecord[]>;

  close(): Promise<void>;
}

export interface PartRefundRecord {
  chargeKey: string;
  /** The refund's number among those of its charge, counted from 1. */
  number: number;
  key: string;
  /** The refunded amount in minor units; 0 if the refund was refused. */
  amount: number;
  outcome: PartRefundOutcome;
  /** When the refund was recorded, in epoch milliseconds. */
  at: number;
}

export interface NewChargeRecord {
  key: string;
  orderId: string;
  amount: Money;
  paymentMethod: string;
  status: 'taken' | 'declined';
  reference: string;
  /** When the charge was recorded, in epoch milliseconds. */
  at: number;
}

/**
 * The provider's record of one key. One that was closed before any charge has no order, method or reference, and an
 * amount of 0 XXX.
 */
export interface ChargeRecord extends Omit<NewChargeRecord, 'status'> {
  status: 'taken' | 'declined' | 'refunded' | 'closed';
  /** How often money was taken, and refunded. */
  charges: number;
  refunds: number;
  /** Whether the provider's staff has allowed a refund that it had refused. */
  refundAllowed: boolean;
}
