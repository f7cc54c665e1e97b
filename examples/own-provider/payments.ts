import { money, settings, z } from 'tradewind';
import { paymentsThrough, providerErrors, type ProviderAdapter } from 'tradewind/shop';

const paySettings = settings({ PAY_URL: z.url(), PAY_SECRET: z.string() });

const charge = z.object({
  id: z.string(),
  orderId: z.string(),
  amount: money,
  state: z.enum(['pending', 'paid', 'failed', 'voided', 'refunded']),
});
const refund = z.object({ id: z.string(), error: z.string().optional() });

function connect(url: string, secret: string): ProviderAdapter {
  /** Calls the provider's API, and returns the JSON response, or undefined for a 404. */
  async function call(method: string, key: string, path = '', body?: object): Promise<unknown> {
    const response = await fetch(`${url}/charges/${encodeURIComponent(key)}${path}`, {
      method,
      headers: { authorization: `Bearer ${secret}`, 'content-type': 'application/json' },
      body: body ? JSON.stringify(body) : null,
      signal: AbortSignal.timeout(10_000),
    }).catch((cause: unknown) => {
      throw providerErrors.error('provider-timeout', undefined, { cause });
    });
    if (response.ok) return response.json();
    if (response.status === 404) return undefined;
    throw providerErrors.error([429, 503].includes(response.status) ? 'provider-unavailable' : 'provider-timeout');
  }

  function toOutcome({ id: reference, amount, state }: z.output<typeof charge>) {
    if (state === 'pending') throw providerErrors.error('provider-timeout', 'The charge is not decided yet.');
    if (state === 'failed') return { status: 'declined', reason: 'card-declined' } as const;
    return state === 'voided' ? ({ status: 'closed' } as const) : ({ status: 'taken', reference, amount } as const);
  }

  return {
    charge: async ({ key, ...wanted }) => toOutcome(charge.parse(await call('PUT', key, '', wanted))),
    async lookup(key) {
      const found = charge.optional().parse(await call('GET', key));
      return found ? toOutcome(found) : { status: 'none' };
    },
    async refund(key) {
      const { id: reference, amount, state } = charge.parse(await call('POST', key, '/void'));
      return state === 'refunded' ? { status: 'refunded', reference, amount } : { status: 'nothing-taken' };
    },
    async refundPart({ key, chargeKey, amount }) {
      const { id, error } = refund.parse(await call('PUT', chargeKey, `/refunds/${key}`, { amount }));
      return error === undefined ? { status: 'refunded', reference: id } : { status: 'refused', detail: error };
    },
    // The callback only names a charge, as `key=payment-7f3a`. Its outcome is then fetched from the provider.
    async readCallback({ body }) {
      const key = new URLSearchParams(body.toString()).get('key') ?? '';
      const found = /^payment-[\w.-]+$/.test(key) ? charge.optional().parse(await call('GET', key)) : undefined;
      if (found?.state !== 'paid' && found?.state !== 'failed') return undefined;
      const { id, orderId, amount, state } = found;
      const outcome =
        state === 'paid' ? ({ status: 'taken', reference: id } as const) : ({ status: 'declined' } as const);
      return { id: `${id}:${state}`, orderId, amount, outcome };
    },
  };
}

export default paymentsThrough({
  uses: [paySettings],
  open: ({ use }) => connect(use(paySettings).PAY_URL, use(paySettings).PAY_SECRET),
});
