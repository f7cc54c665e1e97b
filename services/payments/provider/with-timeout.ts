import type { Clock } from '@tradewind/chassis/clock.ts';
import { providerErrors, type ProviderAdapter } from './port.ts';

/** Wraps a provider with a timeout for each call, after which the effect is unknown (`provider-timeout`). */
export function withTimeout(provider: ProviderAdapter, clock: Clock, ms: number): Required<ProviderAdapter> {
  const limit = <T>(answer: Promise<T>): Promise<T> =>
    new Promise<T>((resolve, reject) => {
      const cancel = clock.after(ms, () => reject(providerErrors.error('provider-timeout')));
      answer.then(resolve, reject).finally(cancel);
    });
  return {
    charge: (charge) => limit(provider.charge(charge)),
    lookup: (key) => limit(provider.lookup(key)),
    refund: (key) => limit(provider.refund(key)),
    refundPart: (refund) => limit(provider.refundPart(refund)),
    readCallback: async (request) => provider.readCallback && limit(provider.readCallback(request)),
  };
}
