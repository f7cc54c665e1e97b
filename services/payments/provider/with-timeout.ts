import { milliseconds } from '@tradewind/contracts/fields.ts';
import { part, settings, type Port } from 'tradewind';
import { compareBook } from './compare-book.ts';
import { providerErrors, type ProviderAdapter } from './port.ts';

const providerSettings = settings({
  PROVIDER_TIMEOUT_MS: milliseconds.default(3_000).describe('Timeout of each call to the payment provider'),
});

/**
 * Gives each call of a provider a timeout, after which its effect is unknown (`provider-timeout`). A recovery compares the
 * provider's records with the payments through it.
 */
export function withTimeout(port: Port<ProviderAdapter>) {
  return part<Required<ProviderAdapter>>({
    uses: [port, providerSettings],
    create({ use, runtime: { clock } }) {
      const [provider, { PROVIDER_TIMEOUT_MS: ms }] = [use(port), use(providerSettings)];
      const limit = <T>(answer: Promise<T>): Promise<T> =>
        new Promise<T>((resolve, reject) => {
          const cancel = clock.after(ms, () => reject(providerErrors.error('provider-timeout')));
          answer.then(resolve, reject).finally(cancel);
        });
      const value: Required<ProviderAdapter> = {
        charge: (charge) => limit(provider.charge(charge)),
        lookup: (key) => limit(provider.lookup(key)),
        refund: (key) => limit(provider.refund(key)),
        refundPart: (refund) => limit(provider.refundPart(refund)),
        readCallback: async (request) => provider.readCallback && limit(provider.readCallback(request)),
      };
      return {
        value,
        recovery: { review: async (review) => (review.isOpen(port) ? compareBook(value, review) : undefined) },
      };
    },
  });
}
