import { createHmac, timingSafeEqual } from 'node:crypto';
import { port } from 'tradewind';

type Venue = string | undefined;
type Booked = Map<string, { venue: Venue; account: string; amount: number; isDeclined?: boolean }>;

/** Signs a notice as the fake bank does. A real bank's secret belongs in `settings`. */
export const sign = (body: Buffer | string) => createHmac('sha256', 'pretend').update(body).digest('hex');

/** A fake bank that acts once for each key. It always declines the card `expired`, and `low` once for each payment. */
const pretendBank = (booked: Booked) => ({
  async charge(
    key: string,
    venue: Venue,
    { paymentId: account, amount, card }: { paymentId: string; amount: number; card: string },
  ) {
    const wasTried = [...booked.values()].some((each) => each.venue === venue && each.account === account);
    const isDeclined = card === 'expired' || (card === 'low' && !wasTried);
    if (!booked.has(key)) booked.set(key, { venue, account, amount: isDeclined ? 0 : amount, isDeclined });
    return !booked.get(key)?.isDeclined;
  },
  refund: async (key: string) => void booked.delete(key),
  transfer: async (key: string, venue: Venue, { showId, amount }: { showId: string; amount: number }) =>
    void booked.set(key, { venue, account: showId, amount }),
  hasSigned: (body: Buffer, signature: string) =>
    /^[\da-f]{64}$/.test(signature) && timingSafeEqual(Buffer.from(sign(body)), Buffer.from(signature)),
  statement: async (venue: Venue) => [...booked.values()].filter((each) => each.venue === venue),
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
