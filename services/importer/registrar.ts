import { apiPath, refusalFrom, type OperatorApi } from '@tradewind/cli/index.ts';
import { MAX_STOCK_RECEIPT } from '@tradewind/contracts/ids.ts';
import { MAX_AMOUNT, type Money } from '@tradewind/messages/money.ts';
import type { Named, PastOrder } from './assemble-orders.ts';
import type { OpeningBalances } from './forecast.ts';
import { LruCache } from './lru-cache.ts';
import { accountId } from './placed-order.ts';

export interface RegistrationDefaults extends Omit<OpeningBalances, 'creditLimit'> {
  /**
   * The credit limit of new customers, in the currency of their first order. Default: the largest that the platform
   * accepts.
   */
  creditLimit: OpeningBalances['creditLimit'] | undefined;
}

/** The customer account on which an order is placed. */
export interface Account {
  customerId: string;
  creditLimit: Money;
}

/** The number of customers and products that are cached. An evicted one is looked up again. */
const CACHE_SIZE = 20_000;
const LONGEST_NAME = 200;

/**
 * Registers the customers and products that orders need and the platform does not know. Its idempotency keys are
 * derived from the ids, so an import that is killed and run again does nothing twice.
 */
export class Registrar {
  readonly registered = { customers: 0, products: 0 };
  readonly #api: OperatorApi;
  readonly #opening: RegistrationDefaults;
  readonly #customers = new LruCache<Promise<Account>>(CACHE_SIZE);
  readonly #products = new LruCache<Promise<void>>(CACHE_SIZE);

  constructor(api: OperatorApi, opening: RegistrationDefaults) {
    this.#api = api;
    this.#opening = opening;
  }

  /** Returns the credit limit for newly registered customers. */
  creditLimit(currency: string): Money {
    return this.#opening.creditLimit?.(currency) ?? { amount: MAX_AMOUNT, currency };
  }

  /**
   * Resolves once the order's customer and products are registered. A customer gets a separate account for each
   * currency.
   * @throws Refused
   */
  async ensureRegistered({ customer, lines, total: { currency } }: PastOrder): Promise<Account> {
    const open = (named: Named) => once(this.#customers, named.id, () => this.#customer(named, currency));
    const own = await open(customer);
    await Promise.all(
      lines.map(({ product, unitPrice }) => once(this.#products, product.id, () => this.#product(product, unitPrice))),
    );
    if (own.creditLimit.currency === currency) return own;
    return open({ id: accountId(customer, currency), name: `${customer.name} (${currency})` });
  }

  async #customer(customer: Named, currency: string): Promise<Account> {
    const { id: customerId, name } = customer;
    const { revolving } = this.#opening;
    const limit = this.creditLimit(currency);
    const wanted = { customerId, name: displayName(name, customerId), creditLimit: limit, revolving };
    const { made, body } = await this.#made('/customers', `import-customer-${customerId}`, wanted);
    if (made === 'now') this.registered.customers += 1;
    const path = apiPath`/customers/${customerId}`;
    const { creditLimit } = (made === 'known' ? await this.#api.request({ method: 'GET', path }) : body) as Account;
    return { customerId, creditLimit };
  }

  /**
   * Registers a product and its stock. The stock is sent even if an earlier import registered the product, since that
   * import may have been interrupted between the two requests; idempotency keys prevent a double delivery.
   */
  async #product({ id, name }: Named, price: Money): Promise<void> {
    const { made } = await this.#made('/products', `import-product-${id}`, {
      productId: id,
      name: displayName(name, id),
      price,
    });
    if (made === 'known') return;
    for (let left = this.#opening.stock, delivery = 1; left > 0; left -= MAX_STOCK_RECEIPT, delivery += 1)
      await this.#made(apiPath`/products/${id}/stock`, `import-stock-${id}-${delivery}`, {
        quantity: Math.min(left, MAX_STOCK_RECEIPT),
      });
    if (made === 'now') this.registered.products += 1;
  }

  /**
   * Creates a customer or product, or delivers stock.
   * @returns `now` if this request did it, `before` if an earlier one with the same key did, and `known` if it
   * conflicts with something that exists.
   */
  async #made(path: string, key: string, body: object): Promise<{ made: 'now' | 'before' | 'known'; body?: unknown }> {
    const reply = await this.#api.send({ method: 'POST', path, key, body });
    if (reply.status < 300)
      return { made: reply.headers['idempotent-replay'] === undefined ? 'now' : 'before', body: reply.body };
    const refusal = refusalFrom(reply);
    if (reply.status === 409 || refusal.code === 'idempotency-key-reused') return { made: 'known' };
    throw refusal;
  }
}

/** Registers something unless that is done or under way. A failure is not remembered. */
function once<Value>(known: LruCache<Promise<Value>>, id: string, register: () => Promise<Value>): Promise<Value> {
  const found = known.get(id);
  if (found) return found;
  const registering = register();
  registering.catch(() => known.delete(id));
  known.set(id, registering);
  return registering;
}

/** Turns a name into one that the platform accepts: a single line with a visible character. */
function displayName(name: string, id: string): string {
  const line = name.replaceAll(/[\p{C}\s]+/gu, ' ').trim();
  return [...line].slice(0, LONGEST_NAME).join('') || id;
}
