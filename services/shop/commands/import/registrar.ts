import { apiPath, refusalFrom, type OperatorApi } from '@tradewind/cli/index.ts';
import { MAX_STOCK_RECEIPT } from '@tradewind/contracts/ids.ts';
import type { Money } from '@tradewind/messages/money.ts';
import type { Named, PastOrder } from './assemble-orders.ts';
import { LruCache } from './lru-cache.ts';
import { accountId } from './placed-order.ts';

export interface RegistrationDefaults {
  /** Of customers that are not known yet, in the currency of their first order. */
  creditLimit: (currency: string) => Money;
  /** Units of products that are not known yet. */
  stock: number;
}

/** Customers and products are remembered for so long; what was forgotten is asked for again. */
const CACHE_SIZE = 20_000;
const LONGEST_NAME = 200;

/**
 * Registers what orders need and the platform does not know. The keys of its requests follow from the ids:
 * an import that is killed in between and run again goes on where it was, and does nothing twice.
 */
export class Registrar {
  readonly registered = { customers: 0, products: 0 };
  readonly #api: OperatorApi;
  readonly #opening: RegistrationDefaults;
  /** Currency of customers, and products. */
  readonly #known = new LruCache<Promise<string>>(CACHE_SIZE);

  constructor(api: OperatorApi, opening: RegistrationDefaults) {
    this.#api = api;
    this.#opening = opening;
  }

  /** Resolves once the order's customer and products are there, with the customer's id: one has an account a currency. @throws Refused */
  async ensureRegistered({ customer, lines, total: { currency } }: PastOrder): Promise<string> {
    const [credit] = await Promise.all([
      this.#once(`customer ${customer.id}`, () => this.#customer(customer, currency)),
      ...lines.map(({ product, unitPrice }) =>
        this.#once(`product ${product.id}`, () => this.#product(product, unitPrice)),
      ),
    ]);
    if (credit === currency) return customer.id;
    const account = { id: accountId(customer, currency), name: `${customer.name} (${currency})` };
    await this.#once(`customer ${account.id}`, () => this.#customer(account, currency));
    return account.id;
  }

  #once(key: string, register: () => Promise<string>): Promise<string> {
    const known = this.#known.get(key);
    if (known) return known;
    const registering = register();
    registering.catch(() => this.#known.delete(key));
    this.#known.set(key, registering);
    return registering;
  }

  /** @returns the currency of their credit. */
  async #customer({ id, name }: Named, currency: string): Promise<string> {
    const { made, body } = await this.#made('/customers', `import-customer-${id}`, {
      customerId: id,
      name: displayName(name, id),
      creditLimit: this.#opening.creditLimit(currency),
    });
    if (made === 'now') this.registered.customers += 1;
    const { creditLimit } = (
      made === 'known' ? await this.#api.request({ method: 'GET', path: apiPath`/customers/${id}` }) : body
    ) as { creditLimit: Money };
    return creditLimit.currency;
  }

  /** Its stock follows it also where it was made before, since the import may have ended in between: the keys hold it to once. */
  async #product({ id, name }: Named, price: Money): Promise<string> {
    const { made } = await this.#made('/products', `import-product-${id}`, {
      productId: id,
      name: displayName(name, id),
      price,
    });
    if (made === 'known') return price.currency;
    for (let left = this.#opening.stock, delivery = 1; left > 0; left -= MAX_STOCK_RECEIPT, delivery += 1)
      await this.#made(apiPath`/products/${id}/stock`, `import-stock-${id}-${delivery}`, {
        quantity: Math.min(left, MAX_STOCK_RECEIPT),
      });
    if (made === 'now') this.registered.products += 1;
    return price.currency;
  }

  /** @returns whether this import made it, `now` or `before`, or it was `known` without it. */
  async #made(path: string, key: string, body: object): Promise<{ made: 'now' | 'before' | 'known'; body?: unknown }> {
    const reply = await this.#api.send({ method: 'POST', path, key, body });
    if (reply.status < 300)
      return { made: reply.headers['idempotent-replay'] === undefined ? 'now' : 'before', body: reply.body };
    const refusal = refusalFrom(reply);
    if (reply.status === 409 || refusal.code === 'idempotency-key-reused') return { made: 'known' };
    throw refusal;
  }
}

/** A name as the platform takes it: one line that shows something. */
function displayName(name: string, id: string): string {
  const line = name.replaceAll(/[\p{C}\s]+/gu, ' ').trim();
  return [...line].slice(0, LONGEST_NAME).join('') || id;
}
