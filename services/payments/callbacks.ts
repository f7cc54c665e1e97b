import { Problem, webhook, type Part } from 'tradewind';
import { paying } from './domain/payment.ts';
import type { ProviderAdapter } from './provider/port.ts';

/**
 * Declares the webhook for a provider's callbacks. Anybody can call it, so the provider's adapter says what to believe.
 * @param headers those of the provider's own headers that its adapter needs.
 */
export function providerCallbacks(provider: Part<Required<ProviderAdapter>>, headers: readonly string[] = []) {
  return webhook(paying, 'payment-provider', {
    path: '/payments/provider-callbacks',
    summary: 'The payment provider calls back, in a format of its own.',
    headers,
    uses: [provider],
    verify: async ({ body, allHeaders }, { use }) => ({
      callback: await use(provider).readCallback({ body, headers: allHeaders }).catch(askForRepeat),
    }),
    id: ({ callback }) => callback?.id ?? '',
    handle: ({ callback }) => callback && paying.RecordCharge(callback),
  });
}

function askForRepeat(cause: unknown): never {
  throw new Problem('service-unavailable', 'The callback cannot be checked now.', { cause });
}
