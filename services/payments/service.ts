import { count } from '@tradewind/chassis/config.ts';
import type { Route } from '@tradewind/chassis/http/route.ts';
import { payments } from '@tradewind/contracts/payments.ts';
import type { PortDefinition } from '@tradewind/declaration/part.ts';
import type { DeclaredService } from '@tradewind/declaration/service.ts';
import { handler, part, port, service, settings, type Port } from 'tradewind';
import { paymentRoutes, providerCallbackRoute } from './http/payment-routes.ts';
import { problems } from './http/problems.ts';
import { CALLBACKS, Payments, PROVIDER } from './payments.ts';
import { compareBook } from './provider/compare-book.ts';
import { createMemoryChargeStore } from './provider/memory/charge-store.ts';
import type { PaymentProvider, ProviderAdapter } from './provider/port.ts';
import { openPostgresChargeStore } from './provider/postgres/charge-store.ts';
import { migrate } from './provider/postgres/migrate.ts';
import { createSimulatedProvider } from './provider/simulated.ts';
import { withTimeout } from './provider/with-timeout.ts';

/**
 * The port to the simulated provider. No money moves in either adapter: it keeps its records in its own database, or in
 * memory.
 */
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

/** The service that charges and refunds orders through a payment provider, as their sagas ask. */
export default paymentsService(provider);

/** Builds the payments service with a provider of your own. The simulation and tests still get the simulated one. */
export function paymentsThrough({
  uses = [],
  open,
}: Pick<PortDefinition<ProviderAdapter>, 'uses' | 'open'>): DeclaredService {
  const own = port<ProviderAdapter>('provider', { uses, open, simulate: provider.simulate });
  return paymentsService(own, (all, adapter) => [providerCallbackRoute(all, adapter)]);
}

function paymentsService(
  its: Port<ProviderAdapter & Partial<Pick<PaymentProvider, 'onCallback'>>>,
  moreRoutes?: (all: Payments, adapter: Required<ProviderAdapter>) => Route[],
): DeclaredService {
  const charges = part({
    uses: [its, providerSettings],
    create({ store, runtime, use }) {
      const limited = withTimeout(use(its), runtime.clock, use(providerSettings).PROVIDER_TIMEOUT_MS);
      const all = new Payments({ store, provider: limited }, runtime);
      return {
        value: all,
        routes: [...paymentRoutes(all), ...(moreRoutes?.(all, limited) ?? [])],
        problems,
        recovery: {
          // A recovered event does not say whether a callback or a command has caused it.
          implied: ({ causationid: messageId }) => ({ inbox: [{ consumer: CALLBACKS, messageId }] }),
          review: async (review) => (review.isOpen(its) ? compareBook(limited, review) : undefined),
        },
        start() {
          const unsubscribe = use(its).onCallback?.((callback) => all.recordCallback(callback, PROVIDER));
          return [{ stop: async () => unsubscribe?.() }];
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

  return service(payments, [commands], { correlatedBy: 'orderId' });
}
