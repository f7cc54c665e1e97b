import { productId } from '@tradewind/contracts/ids.ts';
import { money, Problem, z, type Money, type PartContext } from 'tradewind';
import type { HttpClient, HttpResponse } from 'tradewind/chassis/http/client.ts';
import { CodedError } from 'tradewind/messages/errors.ts';

type Clock = PartContext['runtime']['clock'];

interface PriceCacheSettings {
  /** How long a cached price is used. */
  ttlMs: number;
  /** Timeout of a request to inventory. */
  timeoutMs: number;
}

interface PriceRequestContext {
  deadline: number;
  traceparent?: string | undefined;
}

const MAX_CACHED_PRICES = 10_000;

const productPricesSchema = z.object({ items: z.array(z.object({ productId, price: money })) });

/** Prices from inventory, cached for a while. */
export class PriceCache {
  readonly #http: HttpClient;
  readonly #clock: Clock;
  readonly #settings: PriceCacheSettings;
  readonly #known = new Map<string, { price: Money; until: number }>();
  /** Counts invalidations: a response that was in flight during one may be outdated, and is not cached. */
  #drops = 0;

  constructor({ http, clock }: { http: HttpClient; clock: Clock }, settings: PriceCacheSettings) {
    this.#http = http;
    this.#clock = clock;
    this.#settings = settings;
  }

  /**
   * Returns the price of each product.
   * @throws Problem `order-product-unknown` with the products that do not exist · `service-unavailable`
   */
  async find(productIds: string[], asker: PriceRequestContext): Promise<Map<string, Money>> {
    const now = this.#clock.elapsed();
    const prices = new Map<string, Money>();
    const missing: string[] = [];
    for (const id of new Set(productIds)) {
      const known = this.#known.get(id);
      if (known && known.until > now) prices.set(id, known.price);
      else missing.push(id);
    }
    if (missing.length > 0) for (const [id, price] of await this.#fetch(missing, asker)) prices.set(id, price);
    const unknown = missing.filter((id) => !prices.has(id));
    if (unknown.length > 0) throw new Problem('order-product-unknown', `There is no product ${unknown.join(', ')}.`);
    return prices;
  }

  /** Drops cached prices, so that the next order of these products asks inventory again. */
  invalidate(productIds: string[]): void {
    this.#drops += 1;
    for (const id of productIds) this.#known.delete(id);
  }

  async #fetch(productIds: string[], asker: PriceRequestContext): Promise<Map<string, Money>> {
    const before = this.#drops;
    const response = await this.#ask(`/products?ids=${productIds.map(encodeURIComponent).join(',')}`, asker);
    if (response.status >= 429) throw new Problem('service-unavailable', 'Prices cannot be asked for now.');
    const parsed = productPricesSchema.safeParse(
      response.status === 200 ? JSON.parse(response.body.toString()) : undefined,
    );
    if (!parsed.success) throw new Error(`inventory answered ${response.status} with no products`);
    const prices = new Map(parsed.data.items.map((product) => [product.productId, product.price]));
    if (before === this.#drops) this.#keep(prices);
    return prices;
  }

  async #ask(path: string, { deadline, traceparent }: PriceRequestContext): Promise<HttpResponse> {
    const headers = {
      accept: 'application/json',
      'x-caller': 'service:orders',
      ...(traceparent !== undefined && { traceparent }),
    };
    try {
      const patience = this.#clock.now() + this.#settings.timeoutMs;
      return await this.#http.send({
        service: 'inventory',
        method: 'GET',
        path,
        headers,
        deadline: Math.min(deadline, patience),
      });
    } catch (error) {
      if (!(error instanceof CodedError && error.canRetry)) throw error;
      throw new Problem('service-unavailable', 'Prices cannot be asked for now.', { cause: error });
    }
  }

  #keep(prices: Map<string, Money>): void {
    const until = this.#clock.elapsed() + this.#settings.ttlMs;
    for (const [id, price] of prices) {
      this.#known.delete(id);
      this.#known.set(id, { price, until });
    }
    for (const id of this.#known.keys()) {
      if (this.#known.size <= MAX_CACHED_PRICES) break;
      this.#known.delete(id);
    }
  }
}
