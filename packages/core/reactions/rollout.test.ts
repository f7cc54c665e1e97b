import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { asCanary } from '@tradewind/host/canary.ts';
import { aggregate, CallFailure, contract, id, on, post, service, versions, worker, z } from 'tradewind';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import type { DeclaredService } from '../services/service.ts';

const MINUTE_MS = 60_000;
const price = z.object({ productId: id, cents: z.int() });
type Price = z.infer<typeof price>;
const withUnit = price.extend({ unit: z.string().default('kg') });
const upcast = (old: Price) => ({ ...old, unit: 'kg' });
const secondVersion = versions(price).next(withUnit, upcast);
const stillFirstVersion = versions(price).next(withUnit, upcast, {
  writeOld: ({ productId, cents }) => ({ productId, cents }),
});

const catalog = contract('catalog', { commands: { SetPrice: price }, events: { PriceSet: price } });
const product = aggregate(catalog, 'product', {
  id: 'productId',
  initial: {},
  decide: { SetPrice: catalog.PriceSet },
  evolve: {},
});
const source = service(catalog, [product, post('/prices', catalog.SetPrice)]);
const catalogWith = (PriceSet: typeof secondVersion) =>
  contract('catalog', { commands: { SetPrice: price }, events: { PriceSet } });
const nextCatalog = catalogWith(secondVersion);
const [nextSource, oldWriter] = [sourceOf(nextCatalog), sourceOf(catalogWith(stillFirstVersion))];

function sourceOf(own: typeof nextCatalog): DeclaredService {
  const part = aggregate(own, 'product', {
    id: 'productId',
    initial: {},
    decide: { SetPrice: (data) => own.PriceSet(upcast(data)) },
    evolve: {},
  });
  return service(own, [part, post('/prices', own.SetPrice)]);
}

const market = contract('market', { commands: { Offer: price }, events: { Offered: price } });
const plainMarket = contract('market');
const feed = service(contract('feed'), [on(catalog.PriceSet).send(market.Offer)]);

let bed: SystemTestBed;
let front: Replica;
/** The release of each service that has started last. */
let latest: Map<string, DeclaredService>;
/** The prices that have taken effect. */
let offered: number[];
let failing: Set<number>;

beforeEach(async () => {
  bed = new SystemTestBed();
  latest = new Map();
  offered = [];
  failing = new Set();
  front = await start(source);
});
afterEach(() => expectLedgerToHold(bed, ...latest.values()).finally(() => bed.stop()));

function start(declared: DeclaredService): Promise<Replica> {
  latest.set(declared.name, declared);
  return bed.start(declared);
}

function offer({ cents }: Price): void {
  if (failing.has(cents)) throw new Error(`no offer of ${cents}`);
  if (!offered.includes(cents)) offered.push(cents);
}

async function setPrices(...all: number[]): Promise<void> {
  for (const cents of all) await bed.request(front, 'POST /prices', { body: { productId: 'tea', cents } });
}

async function replaceFront(declared: DeclaredService): Promise<void> {
  await front.stop();
  front = await start(declared);
}

const startCanary = (declared: DeclaredService) => bed.start(declared, { ports: (real) => asCanary(real, bed.clock) });
const offering = service(market, [worker(market.Offer, { run: (data) => (offer(data), market.Offered(data)) })]);

test('a command that fails for good only in a canary keeps its place', async () => {
  const broken = worker(market.Offer, {
    run(data) {
      if (data.cents === 1) throw new CallFailure('a bug of the canary', { permanent: true });
      return (offer(data), market.Offered(data));
    },
  });
  await start(feed);
  // The memory queue prefers the process that has started first.
  const canary = await startCanary(service(market, [broken]));
  await start(offering);
  await setPrices(1);
  await bed.clock.sleep(50);
  await setPrices(2);
  await bed.clock.sleep(5_000);
  await canary.stop();
  await bed.clock.sleep(MINUTE_MS);
  expect(offered).toEqual([1, 2]);
});

test('a command that the receiver finds invalid lets no later one pass an earlier one that still runs', async () => {
  const strict = contract('market', {
    commands: { Offer: price.extend({ cents: z.int().max(100) }) },
    events: { Offered: price },
  });
  const slow = worker(strict.Offer, {
    async run(data) {
      if (data.cents === 1) await bed.clock.sleep(5_000);
      return (offer(data), strict.Offered(data));
    },
  });
  await start(service(strict, [slow]));
  await start(feed);
  await setPrices(1, 200);
  await bed.clock.sleep(1_000);
  await setPrices(3);
  await bed.clock.sleep(3 * MINUTE_MS);
  expect(offered).toEqual([1, 3]);
});

describe('a command with a new field, for another service,', () => {
  const next = contract('market', {
    commands: { Offer: price.extend({ note: z.string().optional() }) },
    events: { Offered: price },
  });
  const sending = on(catalog.PriceSet).send(next.Offer, (data) => (data.cents === 1 ? { ...data, note: 'a' } : data));
  const nextFeed = service(contract('feed'), [sending]);
  const nextOffering = service(next, [worker(next.Offer, { run: (data) => (offer(data), next.Offered(data)) })]);

  test('keeps its place if the receiver is deployed three minutes later', async () => {
    await start(offering);
    await start(nextFeed);
    await setPrices(1, 2);
    await bed.clock.sleep(3 * MINUTE_MS);
    await start(nextOffering);
    await bed.clock.sleep(MINUTE_MS);
    expect(offered).toEqual([1, 2]);
  });

  test('gets its key from the release that can read it', async () => {
    const limits = { each: { by: 'productId', atOnce: 1 } } as const;
    await start(
      service(market, [worker(market.Offer, { limits, run: (data) => (offer(data), market.Offered(data)) })]),
    );
    await start(nextFeed);
    await setPrices(1, 2);
    await bed.clock.sleep(3 * MINUTE_MS);
    await start(service(next, [worker(next.Offer, { limits, run: (data) => (offer(data), next.Offered(data)) })]));
    await bed.clock.sleep(3 * MINUTE_MS);
    expect(offered).toEqual([1, 2]);
  });

  test('runs once the older process is gone, however often that has got it', async () => {
    // The memory queue prefers the process that has started first.
    const older = await start(offering);
    await start(nextOffering);
    await start(nextFeed);
    await setPrices(1, 2);
    await bed.clock.sleep(90_000);
    await older.stop();
    await bed.clock.sleep(6 * MINUTE_MS);
    expect(offered).toEqual([1, 2]);
  });
});

test("an aggregate's commands keep their order over a rollback of three minutes that cannot read its events", async () => {
  const next = contract('market', { commands: { Offer: price }, events: { Offered: secondVersion } });
  const shape = { id: 'productId', initial: {}, evolve: { Offered: () => ({}) } } as const;
  const older = aggregate(market, 'listing', {
    ...shape,
    decide: { Offer: (data) => (offer(data), market.Offered(data)) },
  });
  const newer = aggregate(next, 'listing', {
    ...shape,
    decide: { Offer: (data) => (offer(data), next.Offered({ ...data, unit: 'kg' })) },
  });
  await start(service(market, [older])).then((first) => first.stop());
  await start(feed);
  const replica = await start(service(next, [newer]));
  await setPrices(0);
  await bed.clock.sleep(1_000);
  await replica.stop();
  const rolledBack = await start(service(market, [older]));
  await setPrices(1, 2);
  await bed.clock.sleep(3 * MINUTE_MS);
  await rolledBack.stop();
  await bed.clock.sleep(5_000);
  await start(service(next, [newer]));
  await bed.clock.sleep(MINUTE_MS);
  expect(offered).toEqual([0, 1, 2]);
});

describe('after a rollback that leaves rows of a newer version', () => {
  const newer = service(plainMarket, [on(nextCatalog.PriceSet).run(offer)]);
  const older = service(plainMarket, [on(catalog.PriceSet).run(offer)]);

  async function leaveRows(...all: number[]): Promise<Replica> {
    await replaceFront(nextSource);
    const replica = await start(newer);
    failing.add(1);
    await setPrices(...all);
    await bed.clock.sleep(1_000);
    await replica.stop();
    failing.clear();
    return start(older);
  }

  test('later commands wait behind them, and the worker shows why', async () => {
    const rolledBack = await leaveRows(1, 2);
    await replaceFront(oldWriter);
    await setPrices(3);
    await bed.clock.sleep(11 * MINUTE_MS);
    const { body } = await bed.request(rolledBack, 'GET /worker-states/market');
    expect(body['workers']).toMatchObject([
      { waiting: { commands: 3 }, lastError: expect.stringContaining('message-from-the-future') },
    ]);
    await start(newer);
    await bed.clock.sleep(5 * MINUTE_MS);
    expect(offered).toEqual([1, 2, 3]);
  });

  test('rolling forward after eleven minutes runs them in order', async () => {
    const rolledBack = await leaveRows(1, 2);
    await bed.clock.sleep(11 * MINUTE_MS);
    await rolledBack.stop();
    await bed.clock.sleep(5_000);
    await start(newer);
    await bed.clock.sleep(MINUTE_MS);
    expect(offered).toEqual([1, 2]);
  });
});

describe('releases with and without a key with atOnce: 1 keep the order', () => {
  const limits = { each: { by: 'productId', atOnce: 1 } } as const;
  const plain = service(plainMarket, [on(catalog.PriceSet).run(offer)]);
  const keyed = service(plainMarket, [on(catalog.PriceSet).run(offer, { limits })]);

  async function failOnFirst(): Promise<void> {
    failing.add(1);
    await setPrices(1);
    await bed.clock.sleep(MINUTE_MS);
  }

  async function expectOrder(): Promise<void> {
    await bed.clock.sleep(10_000);
    failing.clear();
    await bed.clock.sleep(MINUTE_MS);
    expect(offered).toEqual([1, 2]);
  }

  test('when the key is removed, or rolled back', async () => {
    const first = await start(keyed);
    await failOnFirst();
    await setPrices(2);
    await bed.clock.sleep(1_000);
    await first.stop();
    await start(plain);
    await expectOrder();
  });

  test('when the key is deployed again after a rollback', async () => {
    const first = await start(keyed);
    await bed.clock.sleep(5_000);
    await first.stop();
    const rolledBack = await start(plain);
    await failOnFirst();
    await rolledBack.stop();
    await start(keyed);
    await setPrices(2);
    await expectOrder();
  });

  test('when the key allows more calls at once', async () => {
    const first = await start(keyed);
    await failOnFirst();
    await setPrices(2);
    await bed.clock.sleep(1_000);
    await first.stop();
    await start(
      service(plainMarket, [on(catalog.PriceSet).run(offer, { limits: { each: { by: 'productId', atOnce: 5 } } })]),
    );
    await expectOrder();
  });

  test('when the older release has written a row after the newer one has started', async () => {
    const older = await start(plain);
    await start(keyed);
    await bed.clock.sleep(5_000);
    await failOnFirst();
    await older.stop();
    await setPrices(2);
    await expectOrder();
  });

  test('when a canary adds the key', async () => {
    await start(plain);
    await failOnFirst();
    await startCanary(keyed);
    await bed.clock.sleep(10_000);
    await setPrices(2);
    await expectOrder();
  });

  test('when the key changes while the older release still runs', async () => {
    const each = { by: ({ productId }: Price) => `product ${productId}`, atOnce: 1 } as const;
    await start(keyed);
    await failOnFirst();
    const next = await start(service(plainMarket, [on(catalog.PriceSet).run(offer, { limits: { each } })]));
    await bed.clock.sleep(5_000);
    await next.stop();
    await setPrices(2);
    await expectOrder();
  });
});

test('a redriven command gets isLate in a worker of another service', async () => {
  const calls: [number, boolean | undefined][] = [];
  const once = worker(market.Offer, {
    retries: { attempts: 1 },
    run: (data, { isLate }) => (offer(data), calls.push([data.cents, isLate]), market.Offered(data)),
  });
  const receiver = await start(service(market, [once]));
  await start(feed);
  await bed.clock.sleep(1_000);
  failing.add(1);
  await setPrices(1, 2);
  await bed.clock.sleep(10_000);
  failing.clear();
  await receiver.ports.tasks!.redrive(market.Offer.queue);
  await bed.clock.sleep(10_000);
  expect(calls).toEqual([
    [2, undefined],
    [1, true],
  ]);
});
