import { customers } from '@tradewind/contracts/customers.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';
import { orders } from '@tradewind/contracts/orders.ts';
import { payments } from '@tradewind/contracts/payments.ts';
import { saga, type DataOf } from 'tradewind';
import { releasedFormat } from './released-format.ts';
import { orderAsSubject } from './subject.ts';

type Terms = DataOf<typeof orders.SagaStarted>;

const key = 'orderId';
const credit = ({ orderId, customerId, total }: Terms) => ({ orderId, customerId, amount: total });
const stock = ({ orderId, lines }: Terms) => ({ orderId, lines });

/**
 * The order saga: the steps before an order is confirmed, and those after. If a step is rejected, the saga undoes those
 * before it, last first: a declined payment releases the stock, then the credit.
 */
export const orderSaga = saga(orders, 'saga', {
  input: orders.SagaStarted.definition.schema,
  id: key,
  inputAliases: { total: 'amount' },
  subject: orderAsSubject,
  format: releasedFormat,
})
  .startOn(
    orders.OrderPlaced,
    ({ lines, ...order }) => ({
      ...order,
      lines: lines.map(({ productId, quantity }) => ({ productId, quantity })),
    }),
    { from: 'beginning' },
  )
  .cancelOn(orders.OrderCancelled, ({ orderId: id, reason }) =>
    reason === 'requested-by-customer' ? { id, reason } : undefined,
  )
  .step(customers.ReserveCredit, {
    data: credit,
    done: customers.CreditReserved,
    rejected: customers.CreditRejected,
    reason: 'credit-rejected',
    key,
  })
  .undo(customers.ReleaseCredit, { data: credit, done: customers.CreditReleased, key })
  .step(inventory.ReserveStock, {
    data: stock,
    done: inventory.StockReserved,
    rejected: inventory.StockRejected,
    reason: 'stock-rejected',
    detail: ({ reason, productIds }) => `${reason}: ${productIds.join(', ')}`,
    key,
  })
  .undo(inventory.ReleaseStock, { data: stock, done: inventory.StockReleased, key })
  .step(payments.TakePayment, {
    data: (terms) => ({ ...credit(terms), paymentMethod: terms.paymentMethod }),
    done: payments.PaymentTaken,
    rejected: payments.PaymentDeclined,
    reason: 'payment-declined',
    key,
  })
  .undo(payments.RefundPayment, {
    data: ({ orderId }) => ({ orderId }),
    done: payments.PaymentRefunded,
    rejected: payments.RefundFailed,
    key,
  })
  .confirm()
  .step(customers.UseCredit, { data: credit, done: customers.CreditUsed, key })
  .step(inventory.SellStock, { data: stock, done: inventory.StockSold, key, alongside: true });
