import { apiPath, refusalFrom, Refused, UserError, type OperatorApi } from '@tradewind/cli/index.ts';
import { RELEASED_MAX_AMOUNT } from '@tradewind/contracts/amounts.ts';
import { MAX_STOCK_RECEIPT } from '@tradewind/contracts/ids.ts';
import { MAX_AMOUNT, type Money } from '@tradewind/messages/money.ts';
import type { Named, PastOrder } from './assemble-orders.ts';
import type { OpeningBalances } from './forecast.ts';
import { LruCache } from './lru-cache.ts';
import { accountId } from './placed-order.ts';

export interface RegistrationDefaults extends Omit<OpeningBalances, 'creditLimit'> {
  /** Of customers that are not known yet, in the currency of their first order. Default: the largest that the platform takes. */
  creditLimit: OpeningBalances['creditLimit'] | undefined;
}

/** Whom an order is placed for. */
export interface Account {
  customerId: string;
  creditLimit: Money;
}

/** Customers and products are remembered for so long; what was forgotten is asked for again. */
const CACHE_SIZE = 20_000;
const LONGEST_NAME = 200;
const CORRECTIONS_OFF = 'corrections-off';

/** The platform does not take what an option asks for, so the same command would fail again. */
export class OptionRefused extends UserError {}

/**
 * Registers what orders need and the platform does not know. The keys of its requests follow from the ids:
 * an import that is killed in between and run again goes on where it was, and does nothing twice.
 */
export class Registrar {
  readonly registered = { customers: 0, products: 0 };
  readonly #api: OperatorApi;
  readonly #opening: RegistrationDefaults;
  readonly #customers = new LruCache<Promise<Account>>(CACHE_SIZE);
  readonly #products = new LruCache<Promise<void>>(CACHE_SIZE);
  /** The largest amount that the platform has not refused. */
  #largest = MAX_AMOUNT;
  /** The first customer is registered alone, since the answer tells what the platform takes. */
  #first: Promise<unknown> | undefined;

  constructor(api: OperatorApi, opening: RegistrationDefaults) {
    this.#api = api;
    this.#opening = opening;
  }

  /** The credit limit of the customers that it registers. */
  creditLimit(currency: string): Money {
    return this.#opening.creditLimit?.(currency) ?? { amount: this.#largest, currency };
  }

  /**
   * Resolves once the order's customer and products are there. A customer has an account for each currency.
   * @throws Refused; UserError where the platform takes no customer as the options describe them
   */
  async ensureRegistered({ customer, lines, total: { currency } }: PastOrder): Promise<Account> {
    const open = (named: Named) => once(this.#customers, named.id, () => this.#afterFirst(named, currency));
    const own = await open(customer);
    await Promise.all(
      lines.map(({ product, unitPrice }) => once(this.#products, product.id, () => this.#product(product, unitPrice))),
    );
    if (own.creditLimit.currency === currency) return own;
    return open({ id: accountId(customer, currency), name: `${customer.name} (${currency})` });
  }

  #afterFirst(customer: Named, currency: string): Promise<Account> {
    if (this.#first) return this.#first.then(() => this.#customer(customer, currency));
    const registering = this.#customer(customer, currency);
    this.#first = registering.catch(() => undefined);
    return registering;
  }

  async #customer(customer: Named, currency: string): Promise<Account> {
    const { id: customerId, name } = customer;
    const { revolving, creditLimit: chosen } = this.#opening;
    const limit = this.creditLimit(currency);
    const wanted = { customerId, name: displayName(name, customerId), creditLimit: limit, revolving };
    try {
      const { made, body } = await this.#made('/customers', `import-customer-${customerId}`, wanted);
      if (made === 'now') this.registered.customers += 1;
      const path = apiPath`/customers/${customerId}`;
      const { creditLimit } = (made === 'known' ? await this.#api.request({ method: 'GET', path }) : body) as Account;
      return { customerId, creditLimit };
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      if (error.code === CORRECTIONS_OFF) throw new OptionRefused(`--revolving: ${error.message}`);
      if (error.code !== 'request-invalid' || limit.amount <= RELEASED_MAX_AMOUNT) throw error;
      if (chosen) throw new OptionRefused(`--credit-limit: ${error.message}`);
      this.#largest = RELEASED_MAX_AMOUNT;
      return this.#customer(customer, currency);
    }
  }

  /** Its stock follows it also where it was made before, since the import may have ended in between: the keys hold it to once. */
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

  /** @returns whether this import made it, `now` or `before`, or it was `known` without it. */
  async #made(path: string, key: string, body: object): Promise<{ made: 'now' | 'before' | 'known'; body?: unknown }> {
    const reply = await this.#api.send({ method: 'POST', path, key, body });
    if (reply.status < 300)
      return { made: reply.headers['idempotent-replay'] === undefined ? 'now' : 'before', body: reply.body };
    const refusal = refusalFrom(reply);
    const exists = reply.status === 409 && refusal.code !== CORRECTIONS_OFF;
    if (exists || refusal.code === 'idempotency-key-reused') return { made: 'known' };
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

/** A name as the platform takes it: one line that shows something. */
function displayName(name: string, id: string): string {
  const line = name.replaceAll(/[\p{C}\s]+/gu, ' ').trim();
  return [...line].slice(0, LONGEST_NAME).join('') || id;
}
