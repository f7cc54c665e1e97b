import { count } from '@tradewind/chassis/config.ts';
import { payments } from '@tradewind/contracts/payments.ts';
import { part } from '@tradewind/declaration/parts/custom.ts';
import { handler } from '@tradewind/declaration/parts/handler.ts';
import { port } from '@tradewind/declaration/parts/port.ts';
import { settings } from '@tradewind/declaration/parts/settings.ts';
import { service } from '@tradewind/declaration/service.ts';
import { paymentRoutes } from './http/payment-routes.ts';
import { problems } from './http/problems.ts';
import { Payments } from './payments.ts';
import { createMemoryChargeStore } from './provider/memory/charge-store.ts';
import type { PaymentProvider } from './provider/port.ts';
import { openPostgresChargeStore } from './provider/postgres/charge-store.ts';
import { migrate } from './provider/postgres/migrate.ts';
import { createSimulatedProvider } from './provider/simulated.ts';
import { withTimeout } from './provider/with-timeout.ts';

/** No money moves in either adapter: the provider keeps its records in a database of its own, or in memory. */
export const provider = port<PaymentProvider>('provider', {
  database: 'own',
  migrate,
  async open({ url, watch, runtime }) {
    const book = await openPostgresChargeStore({ url, watch });
    const opened = createSimulatedProvider({ book, ...runtime });
    const endCalls = opened.close.bind(opened);
    return Object.assign(opened, {
      close() {
        endCalls();
        return book.close();
      },
    });
  },
  simulate: ({ durable, runtime }) => createSimulatedProvider({ book: durable(createMemoryChargeStore), ...runtime }),
});

const providerSettings = settings({
  PROVIDER_TIMEOUT_MS: count.default(3_000).describe('Timeout of each call to the payment provider'),
});

const charges = part({
  uses: [provider, providerSettings],
  create({ store, runtime, use }) {
    const limited = withTimeout(use(provider), runtime.clock, use(providerSettings).PROVIDER_TIMEOUT_MS);
    const all = new Payments({ store, provider: limited }, runtime);
    return {
      value: all,
      routes: paymentRoutes(all),
      problems,
      start() {
        const unsubscribe = limited.onCallback((callback) => all.recordCallback(callback));
        return [{ stop: async () => unsubscribe() }];
      },
    };
  },
});

const commands = handler([payments.TakePayment, payments.RefundPayment, payments.ReturnPayment], {
  uses: [charges],
  create({ use }) {
    const all = use(charges);
    return ({ type, data }, context) => {
      if (type === 'ReturnPayment') return all.giveBack(data, context);
      return type === 'TakePayment' ? all.take(data, context) : all.refund(data.orderId, context);
    };
  },
});

/** Charges and refunds orders through a payment provider, as their sagas ask. */
export default service(payments, [commands], { correlatedBy: 'orderId' });
