import { port, service, worker } from 'tradewind';
import { billing } from './contracts.ts';

/** No money moves in this bank. Like a real one, it charges once for each idempotency key, even after a refund. */
function pretendBank(charges: Map<string, { orderId: string; isRefunded: boolean }>) {
  return {
    async charge(key: string, { orderId, card }: { orderId: string; card: string }) {
      if (card !== 'expired' && !charges.has(key)) charges.set(key, { orderId, isRefunded: false });
      return charges.has(key);
    },
    async refund(key: string) {
      const charge = charges.get(key);
      if (charge) charge.isRefunded = true;
    },
    async paidOrders() {
      return [...charges.values()].filter(({ isRefunded }) => !isRefunded).map(({ orderId }) => orderId);
    },
  };
}

export const bank = port('bank', {
  open: () => pretendBank(new Map()),
  simulate: ({ durable }) => pretendBank(durable(() => new Map())),
});

export default service(billing, [
  worker(billing.Charge, {
    uses: [bank],
    async run(payment, { use, key }) {
      const isPaid = await use(bank).charge(key, payment);
      return isPaid ? billing.Charged(payment) : billing.CardRefused(payment);
    },
  }),
  worker(billing.Refund, {
    uses: [bank],
    async run(order, { use, undoes }) {
      if (undoes) await use(bank).refund(undoes);
      return billing.Refunded(order);
    },
  }),
]);
