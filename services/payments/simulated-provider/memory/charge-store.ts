import type { ChargeStore, ChargeRecord, PartRefundRecord } from '../charge-store.ts';

/** Creates an in-memory store of the provider's records. It survives simulated crashes. */
export function createMemoryChargeStore(): ChargeStore {
  const entries = new Map<string, ChargeRecord>();
  const parts = new Map<string, PartRefundRecord[]>();
  const keep = (entry: ChargeRecord): ChargeRecord => {
    entries.set(entry.key, entry);
    return { ...entry };
  };
  return {
    async record(entry) {
      return (
        entries.get(entry.key) ??
        keep({ ...entry, charges: entry.status === 'taken' ? 1 : 0, refunds: 0, refundAllowed: false })
      );
    },
    async refund(key, at) {
      const found = entries.get(key);
      if (!found) return keep({ ...closedRecord(key), at });
      return found.status === 'taken' ? keep({ ...found, status: 'refunded', refunds: found.refunds + 1 }) : found;
    },
    find: async (key) => entries.get(key),
    async allowRefund(key) {
      const found = entries.get(key);
      if (found) keep({ ...found, refundAllowed: true });
    },
    partRefunds: async (chargeKey) => parts.get(chargeKey) ?? [],
    async addPartRefund(entry) {
      const before = parts.get(entry.chargeKey) ?? [];
      if (before.some(({ number }) => number === entry.number)) return false;
      parts.set(entry.chargeKey, [...before, entry]);
      return true;
    },
    list: async (after, limit) =>
      [...entries.values()]
        .filter((entry) => entry.key > after)
        .sort((a, b) => (a.key < b.key ? -1 : 1))
        .slice(0, limit),
    close: async () => undefined,
  };
}

function closedRecord(key: string): Omit<ChargeRecord, 'at'> {
  return {
    key,
    orderId: '',
    amount: { amount: 0, currency: 'XXX' },
    paymentMethod: '',
    reference: '',
    status: 'closed',
    charges: 0,
    refunds: 0,
    refundAllowed: false,
  };
}
