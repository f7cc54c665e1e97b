import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { memoryBacklogs } from '@tradewind/event-store/memory/backlog.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { aggregate, contract, id, on, post, service, versions, worker, z } from 'tradewind';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import type { DeclaredService } from '../services/service.ts';
import type { WorkerReport } from '../workers/runtime/schemas.ts';

const price = z.object({ productId: id, cents: z.int() });
type Price = z.infer<typeof price>;
const catalog = contract('catalog', { commands: { SetPrice: price }, events: { PriceSet: price } });
const market = contract('market', { commands: { Offer: price }, events: { Offered: price } });
/** The same service, where it has only a reaction. */
const plainMarket = contract('market');
const product = aggregate(catalog, 'product', {
  id: 'productId',
  initial: {},
  decide: { SetPrice: catalog.PriceSet },
  evolve: {},
});
const source = service(catalog, [product, post('/prices', catalog.SetPrice)]);
const HOUR_MS = 3_600_000;

let bed: SystemTestBed;
let front: Replica;
/** The prices that have taken effect. */
let offered: string[];
let failing: Set<string>;

beforeEach(async () => {
  bed = new SystemTestBed();
  offered = [];
  failing = new Set();
  front = await bed.start(source);
});
afterEach(() => bed.stop());

function offer({ productId, cents }: Price): void {
  const name = `${productId} ${cents}`;
  if (failing.has(name)) throw new Error(`no offer of ${name}`);
  if (!offered.includes(name)) offered.push(name);
}

/** An earlier price takes longer than a later one. */
async function offerSlowly(data: Price): Promise<void> {
  await bed.clock.sleep(1_000 / data.cents);
  offer(data);
}

type Options = { order?: 'any' };
const offering = worker(market.Offer, { run: (data) => offerSlowly(data).then(() => market.Offered(data)) });
const listing = aggregate(market, 'listing', {
  id: 'productId',
  initial: {},
  decide: { Offer: (data) => (offer(data), market.Offered(data)) },
  evolve: {},
});
const sending = (options: Options) => on(catalog.PriceSet, options).send(market.Offer);
const sender = (options: Options) => service(contract('feed'), [sending(options)]);

/** The services of each way from an event to its effect. The receiver comes first. */
const WAYS: Record<string, (options: Options) => DeclaredService[]> = {
  run: (options) => [service(plainMarket, [on(catalog.PriceSet, options).run(offerSlowly)])],
  'send to a worker of its own service': (options) => [service(market, [offering, sending(options)])],
  'send to a worker of another service': (options) => [service(market, [offering]), sender(options)],
  'send to an aggregate': (options) => [service(market, [listing]), sender(options)],
};

async function setPrices(...names: string[]): Promise<void> {
  for (const [productId, cents] of names.map((name) => name.split(' ')))
    await bed.request(front, 'POST /prices', { body: { productId, cents: Number(cents) } });
}

describe.each(Object.entries(WAYS))('a reaction with %s', (_, declare) => {
  /** Starts two processes of each service. @returns one of the receiver */
  async function start(options: Options = {}): Promise<Replica> {
    const replicas = [];
    for (const declared of declare(options)) replicas.push(await bed.start(declared), await bed.start(declared));
    return replicas[0]!;
  }

  test('keeps the order of a stream in two processes', async () => {
    await start();
    const names = Array.from({ length: 30 }, (_each, at) => `tea ${at + 1}`);
    await setPrices(...names);
    await bed.clock.sleep(30_000);
    expect(offered).toEqual(names);
    expect(bed.warnings).toEqual([]);
  });

  test('holds back only the stream of an event that fails, and shows it', async () => {
    const receiver = await start();
    failing.add('tea 1');
    await setPrices('tea 1', 'tea 2', 'rice 1', 'tea 3');
    await bed.clock.sleep(200_000);
    expect(offered).toEqual(['rice 1']);
    const { body } = await bed.request(receiver, 'GET /worker-states/market');
    expect(body['workers'] as WorkerReport[]).toMatchObject([
      { waiting: { commands: 3 }, lastError: expect.stringContaining('no offer of tea 1') },
    ]);
    expect(await receiver.metrics.metrics()).toMatch(/^worker_commands\{worker="market.[a-z-]+",state="earlier"\} 2$/m);
    failing.clear();
    await bed.clock.sleep(60_000);
    expect(offered).toEqual(['rice 1', 'tea 1', 'tea 2', 'tea 3']);
  });

  test("lets a later event pass one that fails with order: 'any'", async () => {
    await start({ order: 'any' });
    failing.add('tea 1');
    await setPrices('tea 1', 'tea 2');
    await bed.clock.sleep(5_000);
    expect(offered).toEqual(['tea 2']);
  });

  test('gives up after a day only a command that holds no other back', async () => {
    const declared = declare({});
    const replicas = await Promise.all(declared.map((each) => bed.start(each)));
    failing = new Set(['tea 1', 'rice 1']);
    await setPrices('tea 1', 'tea 2', 'rice 1');
    await bed.clock.sleep(10_000);
    await Promise.all([front, ...replicas].map((each) => each.stop()));
    await bed.clock.sleep(25 * HOUR_MS);
    await Promise.all(declared.map((each) => bed.start(each)));
    await bed.clock.sleep(600_000);
    failing.clear();
    await bed.clock.sleep(400_000);
    expect(offered).toEqual(['tea 1', 'tea 2']);
  });
});

describe('in a rollout, a command that the older process cannot read', () => {
  const newer = versions(price).next(price.extend({ unit: z.string().default('kg') }), (old) => ({
    ...old,
    unit: 'kg',
  }));
  const nextCatalog = contract('catalog', { commands: { SetPrice: price }, events: { PriceSet: newer } });
  const nextProduct = aggregate(nextCatalog, 'product', {
    id: 'productId',
    initial: {},
    decide: { SetPrice: (data) => nextCatalog.PriceSet({ ...data, unit: 'kg' }) },
    evolve: {},
  });
  const nextSource = service(nextCatalog, [nextProduct, post('/prices', nextCatalog.SetPrice)]);
  const deadLetters = () => [...bed.memory.tasks.queues.values()].flatMap(({ dead }) => dead);

  /** Leaves the row of a newer release to a process of the older one. @returns the newer release */
  async function leaveToOlder(options: { limits?: { each: { by: 'productId'; atOnce: 1 } } }) {
    const next = service(plainMarket, [on(nextCatalog.PriceSet).run(offer, options)]);

    await front.stop();
    front = await bed.start(nextSource);
    const replica = await bed.start(next);
    failing.add('tea 1');
    await setPrices('tea 1', 'tea 2');
    await bed.clock.sleep(1_000);
    await replica.stop();
    failing.clear();
    await bed.start(service(plainMarket, [on(catalog.PriceSet).run(offer, options)]));
    return next;
  }

  test.each([
    ['its stream', {}],
    ['its key', { limits: { each: { by: 'productId', atOnce: 1 } } }],
  ] as const)('keeps its place in %s', async (_, options) => {
    const next = await leaveToOlder(options);
    await bed.clock.sleep(60_000);
    await setPrices('tea 3');
    await bed.start(next);
    await bed.clock.sleep(120_000);
    expect([offered, deadLetters()]).toEqual([['tea 1', 'tea 2', 'tea 3'], []]);
    await expectLedgerToHold(bed, nextSource, next);
  });
});

test('a dead letter lets the next command of its stream go on at once, also in another service', async () => {
  const once = worker(market.Offer, { retries: { attempts: 1 }, run: (data) => (offer(data), market.Offered(data)) });
  await bed.start(service(market, [once]));
  await bed.start(sender({}));
  failing.add('tea 1');
  await setPrices('tea 1', 'tea 2');
  await bed.clock.sleep(10_000);
  expect(offered).toEqual(['tea 2']);
});

test("a key's calls follow its events, and wait no longer than their retry, after the database's clock has gone back", async () => {
  let stepMs = 0;
  const clock = Object.create(bed.clock, { now: { value: () => bed.clock.now() + stepMs } }) as Clock;
  await front.stop();
  const { log: durable, wakeup } = bed.memory;
  front = await bed.start(source, { ports: () => ({ log: memoryLog({ clock, wakeup, durable }) }) });
  const reaction = on(catalog.PriceSet).run(offer, { limits: { each: { by: 'productId', atOnce: 1 } } });
  const declared = service(plainMarket, [reaction]);
  const backlogs = memoryBacklogs(bed.memory.of('market').store.backlogs, clock);
  await bed.start(declared, { ports: ({ store }) => ({ store: { ...store!, ...backlogs } }) });
  failing.add('tea 1');
  await bed.clock.sleep(60_000);
  await setPrices('tea 1');
  await bed.clock.sleep(2_000);
  stepMs = -50_000;
  await setPrices('tea 2');
  await bed.clock.sleep(1_000);
  failing.clear();
  await bed.clock.sleep(10_000);
  expect(offered).toEqual(['tea 1', 'tea 2']);
  await expectLedgerToHold(bed, source, declared);
});

test.each([
  ['its stream', {}],
  ['its key', { each: { by: 'productId', atOnce: 1 } }],
] as const)('an urgent command lends its priority to those before it in %s', async (_, limits) => {
  const priority = ({ cents }: Price) => cents as 1 | 3 | 5;
  const reaction = on(catalog.PriceSet).run(offerSlowly, { priority, limits: { atOnce: 1, ...limits } });
  await bed.start(service(plainMarket, [reaction]));
  await setPrices(...Array.from({ length: 20 }, (_each, at) => `p${at} 3`), 'tea 5', 'tea 1');
  await bed.clock.until(() => offered.includes('tea 1'));
  expect(offered.filter((name) => name.startsWith('tea'))).toEqual(['tea 5', 'tea 1']);
  expect(offered.length).toBeLessThan(8);
});

test('an order that is unknown is refused', () => {
  expect(() => on(catalog.PriceSet, { order: 'none' as 'any' })).toThrow(/must be 'stream' or 'any'/);
});
