import { randomUUID } from 'node:crypto';
import { chmodSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { drill } from '../../../e2e/restore/drill.ts';
import { backUpAsTemplates } from '../../../e2e/restore/templates.ts';
import { RunningPlatform, type Reply } from '../../../test/harness/running-platform.ts';

const AWAY_MS = 4_000;
const WRITERS = 6;
const PAUSE_MS = 60;

let running: RunningPlatform;
beforeAll(async () => {
  running = await RunningPlatform.start();
});
afterAll(() => running.stop());

interface Buyer {
  customerId: string;
  productIds: string[];
}
interface Answer {
  what: string;
  status: number;
  code?: unknown;
  ms: number;
}

/** Clients that place orders, retrying each with its key until it is accepted, and clients that read. */
class Load {
  readonly answers: Answer[] = [];
  readonly #clients: Promise<void>[];
  #over = false;

  private constructor(buyers: Buyer[]) {
    const readers = ['/orders', '/products', '/notifications', `/customers/${buyers[0]?.customerId}`].map(
      (target) => () => this.#read(target),
    );
    this.#clients = [...buyers.map((buyer) => () => this.#write(buyer)), ...readers].map((client) =>
      this.#repeat(client),
    );
  }

  static async start(): Promise<Load> {
    return new Load(
      await Promise.all(
        Array.from({ length: WRITERS }, () =>
          running.createShop({ products: 3, stock: 1_000_000, credit: 9_000_000_000 }),
        ),
      ),
    );
  }

  /** Resolves once this many more orders were accepted. */
  async accepted(more: number): Promise<void> {
    const goal = running.acknowledged.size + more;
    for (const until = Date.now() + 20_000; running.acknowledged.size < goal; await sleep(10))
      if (Date.now() > until) throw new Error(`only ${running.acknowledged.size} of ${goal} orders were accepted`);
  }

  stop(): Promise<void[]> {
    this.#over = true;
    return Promise.all(this.#clients);
  }

  async #repeat(client: () => Promise<void>): Promise<void> {
    while (!this.#over) await client();
  }

  async #write({ customerId, productIds }: Buyer): Promise<void> {
    const lines = productIds.map((productId) => ({ productId, quantity: 1 }));
    const [orderId, key] = [randomUUID(), randomUUID()];
    while ((await this.#noted('write', () => running.placeOrder({ orderId, customerId, lines }, { key }))) !== 202)
      await sleep(PAUSE_MS);
  }

  async #read(target: string): Promise<void> {
    await this.#noted('read', () => running.request('GET', target));
    await sleep(PAUSE_MS);
  }

  async #noted(what: string, ask: () => Promise<Reply<object>>): Promise<number> {
    const begun = Date.now();
    const { status, body } = await ask();
    this.answers.push({
      what,
      status,
      ms: Date.now() - begun,
      ...('code' in body && { code: body.code }),
    });
    return status;
  }
}

const postmaster = () => Number(readFileSync(path.join(running.dataFolder, 'postmaster.pid'), 'utf8').split('\n')[0]);

test.each([
  ['killed', 'SIGKILL'],
  ['stopped', 'SIGINT'],
])(
  'while PostgreSQL is %s for some seconds, requests wait for it, and nothing is lost',
  async (_, signal) => {
    const load = await Load.start();
    await load.accepted(20);
    chmodSync(running.dataFolder, 0o777); // PostgreSQL refuses to start on a folder that others can write to
    process.kill(postmaster(), signal);
    await sleep(AWAY_MS);
    chmodSync(running.dataFolder, 0o700);
    await load.accepted(40);
    await load.stop();
    expect(load.answers.filter(({ status }) => status >= 300)).toEqual([]);
    const waited = load.answers.filter(({ ms }) => ms > AWAY_MS / 2).map(({ what }) => what);
    expect(new Set(waited)).toEqual(new Set(['write', 'read']));
    const verdict = await running.checkLedger();
    expect(verdict.invariants.filter(({ holds }) => !holds)).toEqual([]);
    expect(verdict).toMatchObject({
      holds: true,
      inFlight: 0,
      orders: { placed: running.acknowledged.size, confirmed: running.acknowledged.size },
    });
  },
  90_000,
);

test('databases that are put back under load take no write, and after `recover` no unit is sold twice', async () => {
  const lost = ['inventory', 'orders'];
  const prepare = () => backUpAsTemplates(running.databases, lost);
  const { problems, recovered } = await drill(running.platform, { name: 'restore', lost, prepare }, { perSecond: 5 });
  expect(problems).toEqual([]);
  expect(recovered).toBeGreaterThan(0);
}, 180_000);
