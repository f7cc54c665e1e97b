import { customers } from '@tradewind/contracts/customers.ts';
import { splitRefundId } from '@tradewind/contracts/ids.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';
import { notifications } from '@tradewind/contracts/notifications.ts';
import { orders } from '@tradewind/contracts/orders.ts';
import { payments } from '@tradewind/contracts/payments.ts';
import { switches } from '@tradewind/contracts/switches.ts';
import { part } from '@tradewind/declaration/parts/custom.ts';
import type { LoadedSubject, SagaSubject } from '@tradewind/sagas/definition.ts';
import { saga } from '@tradewind/sagas/saga.ts';
import { concludeRefund } from '../domain/refund.ts';
import { MessageFactory } from '../messaging/message-factory.ts';
import { loadRefunds } from './load.ts';

/** Ends a refund in the commit that decides its saga, and notifies its customer. */
const subject = part<SagaSubject>({
  sends: [notifications.NotifyRefund],
  create({ store, runtime }) {
    const load = async (refundId: string): Promise<LoadedSubject> => {
      const { orderId } = splitRefundId(refundId);
      const { order, ...place } = await loadRefunds(store, orderId);
      return {
        conclude(conclusion, cause) {
          const rejection = conclusion.outcome === 'cancelled' ? (conclusion.detail ?? conclusion.reason) : undefined;
          const events = concludeRefund(refundId, rejection, order);
          const messages = new MessageFactory(runtime, orderId, cause);
          const write = { ...place, events: messages.events(events) };
          return { write, tasks: messages.notifications(events), committed: () => undefined };
        },
      };
    };
    return { value: { load } };
  },
});

const dormant = part({ uses: [switches], create: ({ use }) => ({ value: use(switches).CORRECTIONS === 'false' }) });

/**
 * The saga of a refund. Refunded money cannot be charged again, so the saga retries the provider without limit, and has
 * no compensations.
 */
export const refundSaga = saga(orders, 'refund', {
  input: orders.RefundRequested.definition.schema,
  id: 'refundId',
  subject,
  dormant,
})
  .startOn(orders.RefundRequested, (refund) => refund)
  .step(payments.ReturnPayment, {
    data: ({ refundId, orderId, amount }) => ({ refundId, orderId, amount }),
    done: payments.PaymentReturned,
    rejected: payments.PaymentReturnRefused,
    attempts: Infinity,
  })
  .confirm()
  .step(customers.RestoreCredit, {
    data: ({ refundId, orderId, customerId, amount }) => ({ refundId, orderId, customerId, amount }),
    done: customers.CreditRestored,
  })
  .step(inventory.ReturnStock, {
    data: ({ refundId, orderId, lines, restock }) => ({
      refundId,
      orderId,
      lines: restock ? lines.map(({ productId, quantity }) => ({ productId, quantity })) : [],
    }),
    done: inventory.StockReturned,
    alongside: true,
  });
