import { decodeCaller } from '@tradewind/chassis/http/caller.ts';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import type { Port } from '@tradewind/core/parts/part.ts';
import type { SettingValues } from '@tradewind/core/services/runtime/service-ports.ts';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { gateway } from '@tradewind/gateway/service.ts';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { SystemTestBed } from './system-test-bed.ts';

interface RequestOptions {
  /** The caller, such as `customer:ada`; empty for a request without a token. */
  as?: string;
  key?: string;
}

export const eur = (amount: number) => ({ amount, currency: 'EUR' });

/** All services of a shop behind its gateway, on memory adapters and virtual time. */
export class ShopTestBed extends SystemTestBed {
  readonly #system: System;
  readonly #handlers = new Map<string, Handler>();
  readonly #http = createInProcessHttpClient((name) => this.#handlers.get(name), this.clock);
  readonly #gateway: Handler;

  constructor(system: System) {
    super();
    this.#system = system;
    const tokens = { verify: async (token: string) => decodeCaller(token) };
    const runtime = {
      clock: this.clock,
      random: this.random,
      logger: pino({ level: 'silent' }),
      metrics: new Registry(),
    };
    this.#gateway = gateway(manifestOf(system), { http: this.#http, tokens }, runtime).handler;
  }

  /**
   * Starts all services.
   * @param adapters to use instead of the simulated ones.
   */
  async open(settings: SettingValues = {}, adapters: [Port, unknown][] = []): Promise<this> {
    for (const declared of this.#system.services) {
      const { handler } = await this.start(declared, {
        settings,
        ports: (real) => ({ http: this.#http, adapters: new Map([...(real.adapters ?? []), ...adapters]) }),
      });
      this.#handlers.set(declared.name, handler);
    }
    return this;
  }

  /** Sends a request through the gateway. A text is sent as it is, and any other body as JSON. */
  async call(
    line: string,
    body?: object | string,
    { as = 'operator:olga', key = this.random.id() }: RequestOptions = {},
  ) {
    const [method = '', path = ''] = line.split(' ');
    const [type, text] = encode(body);
    const headers = {
      ...(as && { authorization: `Bearer ${as}` }),
      'idempotency-key': key,
      'content-type': type,
    };
    const answer = await this.#gateway({
      method,
      path,
      headers,
      body: Buffer.from(text),
    });
    return { status: answer.status, body: JSON.parse(answer.body.toString() || '{}') as ReturnType<typeof JSON.parse> };
  }

  /** Registers the customer ada, and ten units each of tea at 2.50 and of mugs at 12.50. */
  async fill(customer: object = {}): Promise<void> {
    await this.call('POST /customers', { customerId: 'ada', name: 'Ada', creditLimit: eur(10_000), ...customer });
    for (const [productId, amount] of Object.entries({ tea: 250, mug: 1_250 })) {
      await this.call('POST /products', { productId, name: productId, price: eur(amount) });
      await this.call(`POST /products/${productId}/stock`, { quantity: 10 });
    }
  }

  /** Places an order for ada. */
  place(orderId: string, units: Record<string, number>, paymentMethod = 'card-ok') {
    return this.call('POST /orders', { orderId, customerId: 'ada', paymentMethod, lines: toLines(units) });
  }

  ledger() {
    return check(this.#system, memorySources(this.#system, this.memory, this.clock), { now: Infinity });
  }

  /** Waits until nothing is in flight. @returns the breaches that the ledger finds then, by invariant. */
  async settle(): Promise<Record<string, string | undefined>> {
    for (let round = 0; round < 200; round += 1) {
      await this.clock.sleep(1_000);
      const { invariants } = await this.ledger();
      if (invariants.some(({ inFlight }) => inFlight > 0)) continue;
      const broken = invariants.filter(({ holds }) => !holds);
      return Object.fromEntries(broken.map(({ name, breaches }) => [name, breaches.first[0]?.detail]));
    }
    throw new Error('the shop does not come to rest');
  }
}

export function toLines(units: Record<string, number>) {
  return Object.entries(units).map(([productId, quantity]) => ({ productId, quantity }));
}

function encode(body: object | string | undefined): [type: string, text: string] {
  return typeof body === 'string'
    ? ['application/x-www-form-urlencoded', body]
    : ['application/json', JSON.stringify(body) ?? ''];
}
