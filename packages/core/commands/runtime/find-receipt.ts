import { refuseIfExpired } from '../../retention/runtime/late-messages.ts';
import type { Delivered, DispatchContext } from './delivered.ts';
import { assumeLostReceipt } from './lost-receipts.ts';
import type { StoredReceipt } from './receipt-store.ts';

// Retention and restores can each take a receipt away. This file allows for that, so that receipt-protocol.ts need not.

/** Whether a command is so old that the lack of a receipt does not show it to be new. */
export function mayHaveLostReceipt({ oldSince }: Delivered): boolean {
  return oldSince !== undefined;
}

/** @throws as `refuseIfExpired` and `assumeLostReceipt` */
export async function findReceipt(service: DispatchContext, delivered: Delivered): Promise<StoredReceipt> {
  const { receiptId, oldSince, compensation } = delivered;
  const stored = await service.receipts.find(receiptId);
  if (oldSince && stored.revision === 0) await refuseIfExpired(service.context, oldSince);
  if (!compensation || !service.context.continuity) return stored;
  return { ...stored, receipt: await assumeLostReceipt(service, delivered, stored.receipt) };
}

/**
 * Returns a function that tells whether the receipts that were read so far must be read again. After a restore, another receipt
 * can have the same revision, and a commit would not conflict.
 */
export function watchReceipts({ context: { store } }: DispatchContext): () => boolean {
  const epoch = store.epoch?.();
  return () => store.epoch?.() !== epoch;
}
