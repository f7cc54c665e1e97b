import { port } from 'tradewind';

type Charges = Map<string, { bookingId: string; refunded: boolean }>;

/** A fake bank in which no money moves. Like a real bank, it charges once for each idempotency key. */
function pretendBank(charges: Charges) {
  return {
    async charge({ key, bookingId, card }: { key: string; bookingId: string; card: string }) {
      if (card !== 'expired' && !charges.has(key)) charges.set(key, { bookingId, refunded: false });
      return charges.has(key);
    },
    async refund(key: string) {
      const charge = charges.get(key);
      if (charge) charge.refunded = true;
    },
    /** Lists the booking id of each charge that was not refunded. */
    async paid() {
      return [...charges.values()].filter(({ refunded }) => !refunded).map(({ bookingId }) => bookingId);
    },
  };
}

export const bank = port('bank', {
  open: () => pretendBank(new Map()),
  simulate: ({ durable }) => pretendBank(durable(() => new Map())),
});
