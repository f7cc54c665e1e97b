// The contracts: the commands and events that are all the services know of each other.
import { contract, id, z } from 'tradewind';

const points = z.int().min(1).max(1_000_000);
const opening = z.object({ accountId: id, points });
const entry = z.object({ accountId: id, transferId: id, points });
export const transfer = z.object({ transferId: id, from: id, to: id, points });

export const accounts = contract('accounts', {
  commands: { Open: opening, Withdraw: entry, Deposit: entry, Restore: entry, Reclaim: entry },
  events: { Opened: opening, Withdrawn: entry, Deposited: entry, Restored: entry, Reclaimed: entry },
});

export const transfers = contract('transfers', {
  events: { Requested: transfer, Confirmed: transfer, Cancelled: transfer.extend({ why: z.string() }) },
});
