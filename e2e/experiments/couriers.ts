import { readFileSync } from 'node:fs';
import { Agent, get, request } from 'node:http';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import { percentile } from '@tradewind/run/os/percentile.ts';
import type { Client } from '../../test/bed/client.ts';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { trustIssuer } from '../../test/bed/hosted.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { createOwnedDatabase, startDatabaseServer } from '../../test/bed/postgres.ts';
import { readNumber } from '../../test/bed/settings.ts';
import { sql } from '../../test/harness/database.ts';
import { poll } from '../../test/harness/wait-until.ts';

// Each courier of examples/delivery carries an order and posts positions, which the order's customer watches.

const COURIERS = readNumber('COURIERS', 1_000);
const SECONDS = readNumber('SECONDS', 600);
const EVERY_MS = 3_000;
const PROGRESS_MS = 15_000;
const DAY_MS = 86_400_000;
/** Linux counts CPU time in hundredths of a second. */
const TICK_MS = 10;
/** A position's latitude has its number, in steps of this size. */
const STEP = 1e-5;

const agent = new Agent({ keepAlive: true, maxFreeSockets: COURIERS, timeout: 30_000 });
const totals = { written: 0, skipped: 0, failures: new Array<string>(), reconnects: 0, delays: new Array<number>() };

/** Each courier begins at a restaurant of their own, and so is asked first for its order. */
const placeOf = (courier: number, number = 0) => ({ lat: number * STEP, lng: (100 * courier) / COURIERS });

/** One courier, and the page of their customer. */
class Trip {
  orderId = '';
  /** When each position was sent that the page has not shown yet, by its number. */
  readonly unseen = new Map<number, number>();
  readonly #index: number;
  readonly #tokens: { courier: string; customer: string };
  #number = 0;
  #isPosting = false;

  constructor(index: number, tokens: { courier: string; customer: string }) {
    this.#index = index;
    this.#tokens = tokens;
  }

  /** Brings an order on its way. The client has the restaurant's token. */
  async begin(client: Client): Promise<void> {
    const { courier, customer } = this.#tokens;
    await poll('a position is written', async () => (await this.#put(client.options.origin(), 0)) === '204');
    const cart = { dish: `dish-${this.#index}`, address: '1 Canal Street', card: 'visa' };
    this.orderId = (await client.call<{ id: string }>('/orders', cart, { token: customer })).id;
    const order = `/orders/${this.orderId}`;
    await poll('the order is accepted', async () => (await client.send(`${order}/accept`, { minutes: 20 })).ok);
    await poll('the order is taken', async () => (await client.send(`${order}/take`, {}, { token: courier })).ok);
  }

  /** Posts the next position, unless the last one has no answer yet. */
  async move(origins: string[]): Promise<void> {
    if (this.#isPosting) {
      totals.skipped += 1;
      return;
    }
    this.#isPosting = true;
    const number = (this.#number += 1);
    this.unseen.set(number, performance.now());
    const outcome = await this.#put(origins[(this.#index + number) % origins.length]!, number);
    this.#isPosting = false;
    if (outcome === '204') {
      totals.written += 1;
    } else {
      totals.failures.push(outcome);
      this.unseen.delete(number);
    }
  }

  /** Watches the order, and connects again whenever the stream ends. Resolves with the first position. */
  watch(origin: string): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const headers = { accept: 'text/event-stream', authorization: `Bearer ${this.#tokens.customer}` };
    const connect = () => {
      const stream = get(`${origin}/orders/${this.orderId}`, { headers, agent: false }, (response) => {
        const lines = createInterface(response).on('error', () => undefined);
        lines.on('line', (line) => {
          const lat = /^data:.*"lat":([^,}]+)/.exec(line)?.[1];
          if (lat === undefined) return;
          this.#see(Math.round(Number(lat) / STEP));
          resolve();
        });
      });
      stream.on('error', () => undefined);
      stream.on('close', () => {
        totals.reconnects += 1;
        setTimeout(connect, 100);
      });
    };
    connect();
    return promise;
  }

  /** A position that the stream has left out counts as shown with the next one. */
  #see(shown: number): void {
    for (const [number, sentAt] of this.unseen) {
      if (number > shown) return;
      totals.delays.push(performance.now() - sentAt);
      this.unseen.delete(number);
    }
  }

  /** @returns the answer's status, or the error's message */
  #put(origin: string, number: number): Promise<string> {
    const headers = { authorization: `Bearer ${this.#tokens.courier}`, 'content-type': 'application/json' };
    return new Promise((resolve) => {
      request(`${origin}/position`, { method: 'PUT', headers, agent }, (answer) =>
        resolve(String(answer.resume().statusCode)),
      )
        .on('error', (error) => resolve(error.message))
        .end(JSON.stringify(placeOf(this.#index, number)));
    });
  }
}

/** Returns the CPU time of a process and of all its children, also of those that have ended. */
function cpuMsOf(pid: number): number {
  try {
    const ticks = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ').slice(11, 15);
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
    const times = [...ticks.map((each) => Number(each) * TICK_MS), ...children.map((each) => cpuMsOf(Number(each)))];
    return times.reduce((sum, each) => sum + each);
  } catch {
    // The child has ended since it was listed.
    return 0;
  }
}

async function describeSize(url: string): Promise<string> {
  const [size] = await sql<{ whole: string; positions: string }>(
    url,
    `select pg_database_size(current_database()) / 1024 as whole, pg_total_relation_size(oid) / 1024 as positions
     from pg_class where relname = 'positions' and relnamespace::regnamespace::text like '%orders__tables'`,
  );
  return `${size?.whole} KB without WAL, of which the positions have ${size?.positions} KB`;
}

/** Begins a measurement. @returns a function that describes the time since then */
function startMeter(pids: { node: number[]; postgres: number }): () => string {
  const read = () => ({
    at: performance.now(),
    written: totals.written,
    shown: totals.delays.length,
    node: pids.node.reduce((sum, pid) => sum + cpuMsOf(pid), 0),
    postgres: cpuMsOf(pids.postgres),
    generator: (process.cpuUsage().user + process.cpuUsage().system) / 1_000,
  });
  const before = read();
  return () => {
    const now = read();
    const perMs = (name: keyof typeof now) => (now[name] - before[name]) / (now.at - before.at);
    const delay = (share: number) => percentile(totals.delays.slice(before.shown), share).toFixed(0);
    const cpu = (name: keyof typeof now) => `${(100 * perMs(name)).toFixed(0)} %`;
    return [
      `${(1_000 * perMs('written')).toFixed(1)} positions a second`,
      `from post to page p50 ${delay(0.5)} ms, p99 ${delay(0.99)} ms`,
      `of one core, Node has ${cpu('node')}, PostgreSQL ${cpu('postgres')} and the generator ${cpu('generator')}`,
    ].join('; ');
  };
}

/** Lets the couriers post in turn, evenly spread over time. */
async function drive(trips: Trip[], origins: string[]): Promise<void> {
  const begunAt = performance.now();
  const gapMs = EVERY_MS / trips.length;
  for (let turn = 0; turn * gapMs < SECONDS * 1_000; turn += 1) {
    const earlyMs = begunAt + turn * gapMs - performance.now();
    if (earlyMs > 0) await sleep(earlyMs);
    void trips[turn % trips.length]!.move(origins);
  }
}

await experiment(async (bed) => {
  const project = await installProject(bed, { example: 'delivery', env: { FILES_FOLDER: `${bed.folder}/uploads` } });
  const indexes = Array.from({ length: COURIERS }, (_, index) => index);
  const menu = indexes.map((index) => [`dish-${index}`, { cents: 1_000, restaurantId: 'luigi', ...placeOf(index) }]);
  project.write('menu.ts', `export const MENU = ${JSON.stringify(Object.fromEntries(menu))};\n`);
  const provider = await trustIssuer(project, bed.folder, 'https://login.example');
  const issue = (customer: string, role: string) => provider.issue({ customer, roles: [role] }, DAY_MS);
  const postgres = await startDatabaseServer(bed);
  const system = await launch(project, 'serve', { processes: 2, databaseUrl: await createOwnedDatabase(postgres) });
  const origins = system.processes.map(({ origin }) => origin);
  const client = await system.connect({ token: await issue('luigi', 'restaurant') });

  const trips = await mapInBatches(indexes, 20, async (index) => {
    const courier = await issue(`courier-${index}`, 'courier');
    const trip = new Trip(index, { courier, customer: await issue(`customer-${index}`, 'customer') });
    await trip.begin(client);
    await trip.watch(origins[index % origins.length]!);
    if ((index + 1) % 100 === 0) console.log(`About ${index + 1} of ${COURIERS} orders are on their way.`);
    return trip;
  });

  console.log(`The database at the start: ${await describeSize(postgres.url('app'))}`);
  const pids = { node: system.processes.map(({ pid }) => pid), postgres: postgres.pid };
  const describeAll = startMeter(pids);
  let describeLatest = describeAll;
  let reports = 0;
  const progress = setInterval(() => {
    reports += 1;
    console.log(`${(reports * PROGRESS_MS) / 1_000} s: ${describeLatest()}`);
    describeLatest = startMeter(pids);
  }, PROGRESS_MS);
  await drive(trips, origins);
  clearInterval(progress);
  console.log(`${COURIERS} couriers for ${SECONDS} s: ${describeAll()}`);

  const countUnseen = () => trips.reduce((sum, { unseen }) => sum + unseen.size, 0);
  await poll('the pages have all positions', () => countUnseen() === 0, { withinMs: 15_000 }).catch(() => undefined);
  console.log(`The database at the end: ${await describeSize(postgres.url('app'))}`);
  const { written, skipped, failures, reconnects } = totals;
  const kinds = [...new Set(failures)].join(', ');
  report('posts', {
    holds: failures.length + skipped === 0,
    says: `${written} written, ${skipped} skipped behind a slow one, ${failures.length} failed ${kinds}`,
  });
  report('pages', { holds: countUnseen() === 0, says: `${countUnseen()} positions missed, ${reconnects} reconnects` });
  const orderIds = trips.map(({ orderId }) => orderId);
  report('ledger', await judgeLedger(project, orderIds));
});
