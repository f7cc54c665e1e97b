import { orderId } from '@tradewind/contracts/ids.ts';
import { money, Refusal, route, z } from 'tradewind';
import { payment, type Payment } from './domain/payment.ts';

const paymentBody = z
  .strictObject({
    orderId,
    status: z
      .enum(['taken', 'declined', 'refunded', 'barred'])
      .meta({ description: '`barred`: refunded before it was taken.' }),
    amount: money.optional(),
    returned: money.optional().meta({ description: 'What refunds have given back since the order was confirmed.' }),
    reference: z.string().optional().meta({ description: "The provider's." }),
    version: z.int().min(1),
  })
  .meta({ id: 'Payment' });

export const getPayment = route('GET', '/payments/{orderId}', {
  operationId: 'getPayment',
  summary: "An order's payment.",
  uses: [payment],
  params: z.strictObject({ orderId }),
  answers: { 200: { description: 'The payment.', body: paymentBody } },
  refusals: {
    'payment-unknown': {
      status: 404,
      title: 'No payment of such an order',
      help: 'Its saga may not have reached the payment yet.',
    },
  },
  async read({ params: { orderId } }, { use }) {
    const found = await use(payment).load(orderId);
    if (!found || found.state.status === 'absent')
      throw new Refusal('payment-unknown', `There is no payment of order ${orderId}.`);
    return { status: 200, body: { orderId, ...withReturned(found.state), version: found.version } };
  },
});

/** Puts the sum of a payment's refunds in the place of their list. */
function withReturned(state: Exclude<Payment, { status: 'absent' }>) {
  if (state.status !== 'taken' || !state.returns) return state;
  const { returns, ...taken } = state;
  const amount = Object.values(returns).reduce((sum, each) => sum + each, 0);
  return { ...taken, returned: { ...taken.amount, amount } };
}
