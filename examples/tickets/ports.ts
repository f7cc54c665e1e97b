import { port } from 'tradewind';

type Booked = Map<string, { account: string; amount: number; isDeclined?: boolean }>;

/** A fake bank that acts once for each key. It always declines the card `expired`, and `low` once for each payment. */
const pretendBank = (booked: Booked) => ({
  async charge(key: string, { paymentId: account, amount, card }: { paymentId: string; amount: number; card: string }) {
    const isDeclined =
      card === 'expired' || (card === 'low' && ![...booked.values()].some((each) => each.account === account));
    if (!booked.has(key)) booked.set(key, { account, amount: isDeclined ? 0 : amount, isDeclined });
    return !booked.get(key)?.isDeclined;
  },
  refund: async (key: string) => void booked.delete(key),
  transfer: async (key: string, { showId, amount }: { showId: string; amount: number }) =>
    void booked.set(key, { account: showId, amount }),
  statement: async () => [...booked.values()],
});

export const bank = port('bank', {
  open: () => pretendBank(new Map()),
  simulate: ({ durable }) => pretendBank(durable(() => new Map())),
});

/** A fake mail service that sends once for each key. */
const pretendMail = (sent: Map<string, { to: string; text: string; at: number }>, clock: { now(): number }) => ({
  send: async (key: string, to: string, text: string) =>
    void sent.set(key, sent.get(key) ?? { to, text, at: clock.now() }),
  sent: async () => [...sent.values()],
});

export const mail = port('mail', {
  open: ({ runtime }) => pretendMail(new Map(), runtime.clock),
  simulate: ({ runtime, durable }) =>
    pretendMail(
      durable(() => new Map()),
      runtime.clock,
    ),
});
