import { customers } from '@tradewind/contracts/customers.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';
import { orders } from '@tradewind/contracts/orders.ts';
import { payments } from '@tradewind/contracts/payments.ts';
import { saga } from 'tradewind';
import { refundAsSubject } from '../saga/subject.ts';

/**
 * The saga of a refund. Refunded money cannot be charged again, so the saga retries the provider without limit, and has
 * no compensations.
 */
export const refundSaga = saga(orders, 'refund', {
  input: orders.RefundRequested.definition.schema,
  id: 'refundId',
  subject: refundAsSubject,
})
  .startOn(orders.RefundRequested, (refund) => refund, { from: 'beginning' })
  .step(payments.ReturnPayment, {
    data: ({ refundId, orderId, amount }) => ({ refundId, orderId, amount }),
    done: payments.PaymentReturned,
    rejected: payments.PaymentReturnRefused,
    pivot: true,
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
