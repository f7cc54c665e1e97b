import { payments } from '@tradewind/contracts/payments.ts';
import { worker, type Part } from 'tradewind';
import { mayHoldMoney, paying, payment } from './domain/payment.ts';
import { paymentKey, providerErrors, refundKey, type Charge, type ProviderAdapter } from './provider/port.ts';

/**
 * Declares the workers that call a provider, and report its answers to the payment. A call whose outcome is unknown throws, and
 * is repeated under the same key.
 */
export function paymentWorkers(provider: Part<ProviderAdapter>) {
  // Stored payments were taken by a hand-written handler, under the same keys. A new worker needs no `replaces`.
  const options = { uses: [provider, payment], replaces: 'handler' } as const;

  const take = worker(payments.TakePayment, {
    ...options,
    async run({ orderId, amount, paymentMethod }, { use }) {
      const { state } = await use(payment).load(orderId);
      // A callback or a refund may have settled the charge. Then the payment's state decides, whatever is reported.
      const outcome =
        state.status === 'absent'
          ? await charge(use(provider), { key: paymentKey(orderId), orderId, amount, paymentMethod })
          : { status: 'closed' as const };
      return paying.RecordCharge({ orderId, amount, outcome });
    },
  });

  const refund = worker(payments.RefundPayment, {
    ...options,
    async run({ orderId }, { use }) {
      const { state } = await use(payment).load(orderId);
      const outcome = mayHoldMoney(state)
        ? await use(provider).refund(paymentKey(orderId)).catch(toRefusal)
        : { status: 'nothing-taken' as const };
      return paying.RecordRefund({ orderId, outcome });
    },
  });

  const giveBack = worker(payments.ReturnPayment, {
    ...options,
    async run({ refundId, orderId, amount }, { use }) {
      const outcome =
        amount.amount > 0
          ? await use(provider).refundPart({ key: refundKey(refundId), chargeKey: paymentKey(orderId), amount })
          : { status: 'refunded' as const };
      return paying.RecordReturn({ refundId, orderId, amount, outcome });
    },
  });

  return [take, refund, giveBack] as const;
}

/** Charges an order. A provider may also call a key `closed` that it has charged and refunded, which only a lookup shows. */
async function charge(provider: ProviderAdapter, wanted: Charge) {
  const outcome = await provider.charge(wanted);
  if (outcome.status !== 'closed') return outcome;
  const found = await provider.lookup(wanted.key);
  return found.status === 'refunded' ? { status: 'taken' as const, reference: found.reference } : outcome;
}

/** A permanent refusal is an outcome. Any other error leaves the outcome open. */
function toRefusal(error: unknown) {
  if (!providerErrors.is(error, 'refund-refused')) throw error;
  return { status: 'refused' as const, detail: error.message };
}
