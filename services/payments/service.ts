import { payments } from '@tradewind/contracts/payments.ts';
import { part, port, service, type DeclaredService, type PortDefinition } from 'tradewind';
import { providerCallbacks } from './callbacks.ts';
import { payment } from './domain/payment.ts';
import type { ProviderAdapter } from './provider/port.ts';
import { withTimeout } from './provider/with-timeout.ts';
import { getPayment } from './routes.ts';
import { simulatedProvider } from './simulated-provider/port.ts';
import { paymentWorkers } from './workers.ts';

const options = { correlatedBy: 'orderId' };
const provider = withTimeout(simulatedProvider);
const callbacks = providerCallbacks(provider);

/** Hands the callbacks of the simulated provider to the webhook. That provider runs in this process, and sends no HTTP. */
const simulatedCallbacks = part({
  uses: [simulatedProvider, callbacks],
  create: ({ use }) => ({
    start() {
      const unsubscribe = use(simulatedProvider).onCallback((body) => use(callbacks).deliver(body));
      return [{ stop: async () => unsubscribe() }];
    },
  }),
});

/** The service that charges and refunds orders through a payment provider, as their sagas ask. */
export default service(
  payments,
  [payment, ...paymentWorkers(provider), callbacks, getPayment, simulatedCallbacks],
  options,
);

/**
 * Builds the payments service with a provider of your own. The simulation and tests still get the simulated one.
 * `callbackHeaders` names the provider's own headers that each callback has, such as that of a signature.
 */
export function paymentsThrough({
  uses = [],
  open,
  callbackHeaders,
}: Pick<PortDefinition<ProviderAdapter>, 'uses' | 'open'> & { callbackHeaders?: readonly string[] }): DeclaredService {
  const own = withTimeout(port<ProviderAdapter>('provider', { uses, open, simulate: simulatedProvider.simulate }));
  return service(
    payments,
    [payment, ...paymentWorkers(own), providerCallbacks(own, callbackHeaders), getPayment],
    options,
  );
}
