import { randomUUID } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { Agent, request } from 'node:http';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import type { Announcement } from '@tradewind/run/running-system/connection-info.ts';
import type { Platform } from '@tradewind/run/running-system/platform.ts';
import { startEmbedded, type EmbeddedOptions } from '@tradewind/run/start/start.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { waitUntilSettled } from '@tradewind/upkeep/ledger/wait.ts';
import { createFolder } from '../bed/bed.ts';
import { consoleHeaders } from '../console/headers.ts';
import { withClient } from './database.ts';
import { waitUntil } from './wait-until.ts';

const SETTLE_WITHIN_MS = 60_000;

/** The body of a response, as far as tests read it. */
export interface Json {
  [name: string]: unknown;
}
export interface Reply<Body = Json> {
  status: number;
  headers: Record<string, string>;
  body: Body;
  text: string;
}

export interface RequestOptions {
  /** The caller: a customer's id, `operator` (the default), or `nobody` for no token at all. */
  as?: string;
  /** The idempotency key. A POST gets a new one unless this is null. */
  key?: string | null;
  /** The request body. It is sent as JSON, except that a string or bytes go out as they are. */
  body?: unknown;
  headers?: Record<string, string>;
}

export interface Order {
  orderId: string;
  customerId: string;
  status: string;
  saga?: string;
  reason?: string;
  version: number;
  total: { amount: number };
}

export interface NewOrder {
  orderId?: string;
  customerId?: string;
  paymentMethod?: string;
  lines: { productId: string; quantity: number }[];
}

/** A whole platform in this process, on a fresh folder, and a client of its API. */
export class RunningPlatform {
  readonly platform: Platform;
  readonly #folder: string;
  readonly #agent = new Agent({ keepAlive: true });
  readonly #tokens = new Map<string, Promise<string>>();
  /** The ids of the orders that got a 202. */
  readonly acknowledged = new Set<string>();

  private constructor(platform: Platform, folder: string) {
    this.platform = platform;
    this.#folder = folder;
  }

  /**
   * Starts a platform.
   * @param replicas the numbers of replicas; if given, each service is a process of its own.
   */
  static async start(
    replicas?: EmbeddedOptions['replicas'],
    more: Partial<Omit<EmbeddedOptions, 'system'>> = {},
  ): Promise<RunningPlatform> {
    const folder = createFolder('shop');
    return new RunningPlatform(
      await startEmbedded({
        system: shop,
        port: 0,
        data: folder,
        say: () => undefined,
        logLevel: 'silent',
        ...(replicas && { replicas }),
        ...more,
      }),
      folder,
    );
  }

  async stop(): Promise<void> {
    this.#agent.destroy();
    await this.platform.stop();
    rmSync(this.#folder, { recursive: true });
  }

  /** Lines that were logged, at the level that it was started with. */
  get log(): Json[] {
    const text = readFileSync(path.join(this.#folder, 'platform.log'), 'utf8');
    return text.split('\n').flatMap((line) => (line ? [JSON.parse(line) as Json] : []));
  }

  /** The data folder of the platform's PostgreSQL. */
  get dataFolder(): string {
    return path.join(this.#folder, 'postgres');
  }

  /** Connection string of each database, as announced to other programs. */
  get databases(): Announcement['databases'] {
    return (JSON.parse(readFileSync(path.join(this.#folder, 'platform.json'), 'utf8')) as Announcement).databases;
  }

  async request<Body = Json>(
    method: string,
    target: string,
    { as = 'operator', key, body, headers }: RequestOptions = {},
  ): Promise<Reply<Body>> {
    const all: Record<string, string> = body === undefined ? {} : { 'content-type': 'application/json' };
    if (as !== 'nobody') all['authorization'] = `Bearer ${await this.token(as)}`;
    if (target.startsWith('/console/api/')) Object.assign(all, consoleHeaders(this.platform));
    if (key !== null && (key !== undefined || method === 'POST')) all['idempotency-key'] = key ?? randomUUID();
    return this.rawRequest<Body>(method, target, bytesOf(body), { ...all, ...headers });
  }

  /** Sends one request exactly as given, adding nothing to its path or headers. */
  rawRequest<Body = Json>(
    method: string,
    target: string,
    body: string | Buffer | undefined,
    headers: Record<string, string>,
  ): Promise<Reply<Body>> {
    const { hostname, port } = new URL(this.platform.origin);
    return new Promise((resolve, reject) => {
      const length = body === undefined ? {} : { 'content-length': String(Buffer.byteLength(body)) };
      const sent = request(
        { hostname, port, method, path: target, headers: { ...length, ...headers }, agent: this.#agent },
        (answer) => {
          const chunks: Buffer[] = [];
          answer
            .on('data', (chunk: Buffer) => chunks.push(chunk))
            .on('error', reject)
            .on('end', () => {
              const text = Buffer.concat(chunks).toString();
              const json = (answer.headers['content-type'] ?? '').includes('json') && text !== '';
              resolve({
                status: answer.statusCode ?? 0,
                headers: answer.headers as Record<string, string>,
                text,
                body: (json ? JSON.parse(text) : undefined) as Body,
              });
            });
        },
      );
      sent.on('error', reject).end(body);
    });
  }

  token(as: string): Promise<string> {
    const token =
      this.#tokens.get(as) ?? this.platform.token(as === 'operator' ? { operator: 'tester' } : { customer: as });
    this.#tokens.set(as, token);
    return token;
  }

  /** Registers what orders need. @returns the ids, which no other test has. */
  async createShop({ products = 1, stock = 100, price = 1_000, credit = 10_000_000 } = {}): Promise<{
    customerId: string;
    productIds: string[];
  }> {
    const customerId = `c-${randomUUID()}`;
    const productIds = Array.from({ length: products }, () => `p-${randomUUID()}`);
    const currency = 'EUR';
    await this.#made('/customers', { customerId, name: 'Ada', creditLimit: { amount: credit, currency } });
    await Promise.all(
      productIds.map(async (productId) => {
        await this.#made('/products', { productId, name: 'Lantern', price: { amount: price, currency } });
        await this.#made(`/products/${productId}/stock`, { quantity: stock });
      }),
    );
    return { customerId, productIds };
  }

  /**
   * Creates a resource, and retries for a while after a 503, since a breaker may still be open after an earlier test's
   * outage.
   */
  async #made(target: string, body: object): Promise<void> {
    const key = randomUUID();
    const ask = () => this.request('POST', target, { body, key });
    let { status, text } = await ask();
    for (const until = Date.now() + 5_000; status === 503 && Date.now() < until; { status, text } = await ask())
      await sleep(100);
    if (status !== 201 && status !== 200) throw new Error(`${target} answered ${status}: ${text}`);
  }

  /**
   * Places an order with an operator's token. After a 202 its id is remembered, and the ledger checks that it exists.
   */
  async placeOrder(order: NewOrder, asked: RequestOptions = {}): Promise<Reply<Order>> {
    const reply = await this.request<Order>('POST', '/orders', {
      body: { paymentMethod: 'card-ok', ...order },
      ...asked,
    });
    if (reply.status === 202) this.acknowledged.add(reply.body.orderId);
    return reply;
  }

  order(orderId: string): Promise<Reply<Order>> {
    return this.request<Order>('GET', `/orders/${orderId}`);
  }

  /** Polls an order until it `fits`; by default, until its saga has ended. */
  async waitForOrder(
    orderId: string,
    fits = (order: Order) => order.saga === 'ended',
    withinMs = SETTLE_WITHIN_MS,
  ): Promise<Order> {
    for (const until = Date.now() + withinMs; ;) {
      const { status, body } = await this.order(orderId);
      if (status === 200 && fits(body)) return body;
      if (Date.now() > until) throw new Error(`order ${orderId} stays as it is: ${JSON.stringify(body)}`);
      await sleep(10);
    }
  }

  /** Places an order, and waits until its saga has ended. */
  async placeAndSettle(order: NewOrder): Promise<Order> {
    const { status, body, text } = await this.placeOrder(order);
    if (status !== 202) throw new Error(`placing answered ${status}: ${text}`);
    return this.waitForOrder(body.orderId);
  }

  /** Checks the ledger once nothing is in flight any more. */
  checkLedger(): Promise<CheckResult> {
    return waitUntilSettled(() => this.platform.checkLedger(() => this.acknowledged), {
      clock,
      waitMs: SETTLE_WITHIN_MS,
    });
  }

  /** Counts the rows of each table in each database. */
  async countRows(): Promise<Record<string, number>> {
    let counts: Record<string, number> = {};
    // A command that was handled in memory keeps its row until the relay's next pass.
    await waitUntil('no command is in an outbox', async () => {
      counts = await this.#countRowsNow();
      return Object.entries(counts).every(([table, rows]) => !table.endsWith('.outbox_tasks') || rows === 0);
    });
    return counts;
  }

  async #countRowsNow(): Promise<Record<string, number>> {
    const counted = await Promise.all(
      Object.entries(this.databases).map(([name, url]) =>
        withClient(url, async (client) => {
          const { rows } = await client.query<{ name: string; n: string }>(COUNT);
          return rows.map((row) => [`${name}.${row.name}`, Number(row.n)] as const);
        }),
      ),
    );
    return Object.fromEntries(counted.flat());
  }
}

function bytesOf(body: unknown): string | Buffer | undefined {
  return body === undefined || typeof body === 'string' || Buffer.isBuffer(body) ? body : JSON.stringify(body);
}

/** The query for the exact row count of each table, rather than an estimate. */
const COUNT = `select table_schema || '.' || table_name as name,
    (xpath('/row/n/text()', query_to_xml(format('select count(*) n from %I.%I', table_schema, table_name), false, true, '')))[1]::text as n
  from information_schema.tables
  where table_type = 'BASE TABLE' and table_schema not in ('pg_catalog', 'information_schema')`;
