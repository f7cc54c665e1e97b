import type { Route } from '@tradewind/chassis/http/route.ts';
import { orderId } from '@tradewind/contracts/ids.ts';
import { defineRoute, money, Problem, z } from 'tradewind';
import { PROVIDER, type LoadedPayment, type Payments } from '../payments.ts';
import { callbackSchema, type ProviderAdapter } from '../provider/port.ts';

const paymentSchema = z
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

export function paymentRoutes(payments: Payments): Route[] {
  return [get(payments), reportCharge(payments)];
}

function get(payments: Payments): Route {
  return defineRoute({
    method: 'GET',
    path: '/payments/{orderId}',
    operationId: 'getPayment',
    summary: "An order's payment.",
    tag: 'Payments',
    audience: 'internal',
    roles: ['service', 'operator'],
    params: z.strictObject({ orderId }),
    responses: { 200: { description: 'The payment.', schema: paymentSchema } },
    problems: ['payment-unknown'],
    handle: async ({ params: { orderId } }) => ({
      status: 200,
      body: toPaymentBody(orderId, await payments.load(orderId)),
    }),
  });
}

function reportCharge(payments: Payments): Route {
  return defineRoute({
    method: 'POST',
    path: '/payments/callbacks',
    operationId: 'reportCharge',
    summary: 'The provider reports the outcome of a charge.',
    tag: 'Payments',
    audience: 'internal',
    roles: ['service'],
    body: callbackSchema,
    responses: { 204: { description: 'Recorded, once however often it is sent.' } },
    problems: [],
    async handle({ body }) {
      await payments.recordCallback(body);
      return { status: 204 };
    },
  });
}

/**
 * Creates the callback route for a custom provider. Callbacks carry no token, so the provider's adapter must verify
 * them.
 */
export function providerCallbackRoute(payments: Payments, { readCallback }: Required<ProviderAdapter>): Route {
  return defineRoute({
    method: 'POST',
    path: '/payments/provider-callbacks',
    operationId: 'receiveProviderCallback',
    summary: 'The payment provider calls back, in a format of its own.',
    tag: 'Payments',
    audience: 'public',
    roles: [],
    shared: true,
    raw: true,
    responses: { 204: { description: 'Recorded once, or ignored since it reports no outcome of a charge.' } },
    problems: [],
    async handle({ raw, headers }) {
      const callback = await readCallback({ body: raw?.body ?? Buffer.alloc(0), headers });
      if (callback) await payments.recordCallback(callbackSchema.parse(callback), PROVIDER);
      return { status: 204 };
    },
  });
}

function toPaymentBody(orderId: string, { state, version }: LoadedPayment): z.infer<typeof paymentSchema> {
  switch (state.status) {
    case 'absent':
      throw new Problem('payment-unknown', `There is no payment of order ${orderId}.`);
    case 'barred':
      return { orderId, status: state.status, version };
    case 'taken': {
      const { returns, ...taken } = state;
      const amount = Object.values(returns ?? {}).reduce((sum, each) => sum + each, 0);
      return { orderId, ...taken, ...(returns && { returned: { ...state.amount, amount } }), version };
    }
    default:
      return { orderId, ...state, version };
  }
}
