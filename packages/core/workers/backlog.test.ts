import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { Tasks } from '@tradewind/tasks/port.ts';
import {
  aggregate,
  CallFailure,
  contract,
  id,
  on,
  post,
  RetryAfter,
  saga,
  schedule,
  service,
  worker,
  z,
} from 'tradewind';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import type { DeclaredService } from '../services/service.ts';
import type { WorkerReport } from './runtime/schemas.ts';

const price = z.object({ productId: id, cents: z.int() });
type Price = z.infer<typeof price>;
const job = z.object({ jobId: id, customerId: id });
type Job = z.infer<typeof job>;

const catalog = contract('catalog', { commands: { SetPrice: price }, events: { PriceSet: price } });
const market = contract('market', { commands: { Offer: price } });
const desk = contract('desk', { commands: { Do: job, Undo: job }, events: { Done: job, Undone: job } });

const product = aggregate(catalog, 'product', {
  id: 'productId',
  initial: {},
  evolve: { PriceSet: (state) => state },
  decide: { SetPrice: catalog.PriceSet },
});

let bed: SystemTestBed;
/** The calls that have begun, and those that have succeeded. */
let calls: { name: string; at: number; isLate?: boolean | undefined }[];
let done: string[];
let fails: (name: string) => Error | undefined;
let takesMs: number;

beforeEach(() => void ([bed, calls, done, fails, takesMs] = [new SystemTestBed(), [], [], () => undefined, 50]));
afterEach(() => bed.stop());

async function act(name: string, isLate?: boolean): Promise<void> {
  const error = fails(name);
  calls.push({ name, at: bed.clock.now(), isLate });
  await bed.clock.sleep(takesMs);
  if (error) throw error;
  done.push(name);
}

const pass = (ms: number) => bed.clock.sleep(ms);
const callsOf = (name: string) => calls.filter((call) => call.name === name);
const startTwo = async (declared: DeclaredService) => [await bed.start(declared), await bed.start(declared)] as const;
const reportOf = async (replica: Replica, name: string) =>
  ((await bed.request(replica, `GET /worker-states/${name}`)).body['workers'] as WorkerReport[])[0];
const pause = (replica: Replica, queue: string, verb = 'pause') =>
  bed.request(replica, `POST /worker-states/${queue.replace(/\..*/, '')}/${verb}`, { body: { worker: queue } });

describe('a key with atOnce: 1', () => {
  const copy = ({ productId, cents }: Price, { isLate }: { isLate?: boolean }) => act(`${productId} ${cents}`, isLate);
  const shop = ({ keep, attempts }: { keep?: 'latest'; attempts?: number } = {}) => {
    const limits = { each: { by: 'productId', atOnce: 1, keep } } as const;
    const copying = on(catalog.PriceSet).run(copy, { limits, retries: { attempts } });
    return service(catalog, [product, copying, post('/prices', catalog.SetPrice)]);
  };
  const setPrices = async (to: Replica, productId: string, ...all: number[]) => {
    for (const cents of all) await bed.request(to, 'POST /prices', { body: { productId, cents } });
  };
  const pricesOf = (productId: string) => done.flatMap((name) => (name.startsWith(productId) ? name.slice(2) : []));

  test('keeps the order of its events across retries and processes', async () => {
    const declared = shop();
    const [replica] = await startTwo(declared);
    fails = (name) => (name.endsWith(' 1') && callsOf(name).length < 2 ? new Error('503') : undefined);
    for (const productId of 'abc') await setPrices(replica, productId, 1, 2, 3, 4);
    await pass(10_000);
    expect([...'abc'].map(pricesOf)).toEqual(Array(3).fill(['1', '2', '3', '4']));
    await expectLedgerToHold(bed, declared);
  });

  test('keeps that order if the reaction sends its commands to another service', async () => {
    const sender = service(catalog, [
      product,
      on(catalog.PriceSet).send(market.Offer),
      post('/prices', catalog.SetPrice),
    ]);
    const limits = { each: { by: 'productId', atOnce: 1 } } as const;
    const receiver = service(market, [worker(market.Offer, { limits, run: copy })]);
    // This process takes the first command, and is slow to give it a row.
    const slowly =
      (tasks: Tasks): Tasks['consume'] =>
      (queue, _, handle) =>
        tasks.consume(queue, { prefetch: 1 }, (delivery) => pass(100).then(() => handle(delivery)));
    await bed.start(receiver, { ports: ({ tasks }) => ({ tasks: { ...tasks!, consume: slowly(tasks!) } }) });
    await bed.start(receiver);
    await setPrices(await bed.start(sender), 'a', 1, 2, 3);
    await pass(5_000);
    expect(pricesOf('a')).toEqual(['1', '2', '3']);
    await expectLedgerToHold(bed, sender, receiver);
  });

  test.each<[string, object]>([
    ['finds its keys in another way', { limits: { each: { by: (price: Price) => `${price.productId}/`, atOnce: 1 } } }],
    ['had no limits', {}],
  ])('keeps that order after a release that %s', async (_, options) => {
    const old = await bed.start(
      service(catalog, [product, on(catalog.PriceSet).run(copy, options), post('/prices', catalog.SetPrice)]),
    );
    fails = (name) => (name.endsWith(' 1') || !('limits' in options) ? new RetryAfter('30s') : undefined);
    for (const productId of 'ab') await setPrices(old, productId, 1, 2, 3);
    await pass(3_000);
    fails = () => undefined;
    const [declared, before] = [shop(), calls.length];
    const replica = await bed.start(declared);
    await pass(2_000);
    await old.stop();
    await setPrices(replica, 'a', 4);
    await pass(40_000);
    expect([...['a', 'b'].map((id) => pricesOf(id).join('')), calls.length - before]).toEqual(['1234', '123', 7]);
    await expectLedgerToHold(bed, declared);
  });

  test('keeps that order if the process that changes the keys stops midway', async () => {
    const old = await bed.start(
      service(catalog, [product, on(catalog.PriceSet).run(copy), post('/prices', catalog.SetPrice)]),
    );
    fails = (name) => new RetryAfter(name === 'a 1' ? '60s' : '30s');
    await setPrices(old, 'a', 1, 2, 3);
    await pass(3_000);
    await old.stop();
    fails = () => undefined;
    const declared = shop();
    const first = await bed.start(declared);
    await pass(100);
    await first.stop();
    await bed.start(declared);
    await pass(70_000);
    expect(pricesOf('a')).toEqual(['1', '2', '3']);
    await expectLedgerToHold(bed, declared);
  });

  test('keeps that order if a call goes on after its deadline', async () => {
    const limits = { each: { by: 'productId', atOnce: 1 } } as const;
    const copying = on(catalog.PriceSet).run(copy, { limits, deadline: '1s' });
    const [replica] = await startTwo(service(catalog, [product, copying, post('/prices', catalog.SetPrice)]));
    takesMs = 20_000;
    await setPrices(replica, 'a', 1, 2);
    await bed.clock.until(() => calls.length > 0);
    takesMs = 0;
    await pass(60_000);
    expect(pricesOf('a')).toEqual(['1', '1', '2']);
  });

  test('is freed by a dead letter, whose redrive says that it runs late', async () => {
    const [replica] = await startTwo(shop({ attempts: 2 }));
    fails = (name) => (name === 'a 1' ? new Error('too cheap') : undefined);
    await setPrices(replica, 'a', 1, 2);
    await pass(5_000);
    const letters = await replica.ports.tasks!.deadLetters('catalog.on-price-set', 9);
    expect([pricesOf('a'), letters]).toMatchObject([['2'], [{ reason: expect.stringMatching(/too cheap\n.*late/) }]]);
    fails = () => undefined;
    await replica.ports.tasks!.redrive('catalog.on-price-set');
    await pass(5_000);
    expect([calls.at(-1), bed.warnings.at(-1)]).toMatchObject([
      { name: 'a 1', isLate: true },
      expect.stringMatching('runs late'),
    ]);
  });

  test("with keep: 'latest' makes only the newest of the calls that wait", async () => {
    const declared = shop({ keep: 'latest' });
    const [replica] = await startTwo(declared);
    fails = (name) => (name === 'a 1' ? new RetryAfter('1h') : undefined);
    await setPrices(replica, 'a', 1);
    await pass(1_000);
    await pause(replica, 'catalog.on-price-set');
    await pass(2_000);
    await setPrices(replica, 'a', 2, 3, 4);
    await setPrices(replica, 'b', 5);
    await pass(3_000);
    expect((await reportOf(replica, 'catalog'))?.waiting).toMatchObject({ commands: 2, for: { pause: 2 } });
    await pause(replica, 'catalog.on-price-set', 'resume');
    await pass(3_000);
    expect(done.toSorted()).toEqual(['a 4', 'b 5']);
    await expectLedgerToHold(bed, declared);
  });

  test('shows an operator the reactions that keep failing, and the ledger has them in flight', async () => {
    const declared = shop();
    const [replica] = await startTwo(declared);
    fails = (name) => (name === 'a 1' ? new TypeError('no such currency') : undefined);
    await setPrices(replica, 'a', 1, 2);
    await setPrices(replica, 'b', 1);
    takesMs = 0;
    await pass(60_000);
    expect(await reportOf(replica, 'catalog')).toMatchObject({
      status: 'running',
      waiting: { commands: 2, for: { retry: 1, limit: 1 } },
      lastError: 'no such currency',
    });
    expect(await replica.metrics.metrics()).toContain('worker_commands{worker="catalog.on-price-set",state="retry"} 1');
  });

  test('shows the error of the call that has failed last', async () => {
    const replica = await bed.start(shop());
    fails = (name) => new RetryAfter(name === 'b 1' ? '7200' : '1h');
    for (const productId of 'ab') await setPrices(replica, productId, 1).then(() => pass(1_000));
    expect((await reportOf(replica, 'catalog'))?.lastError).toBe('the worker asks to be tried again after 7200 s');
  });
});

describe("the commands of a saga's worker", () => {
  type Options = Omit<Parameters<typeof worker<typeof desk.Do, void>>[1], 'run'>;
  const office = (options: Options = {}) => {
    const run = (data: Job) => act(data.jobId).then(() => desk.Done(data));
    const undo = worker(desk.Undo, { run: (data) => (done.push(`undo ${data.jobId}`), desk.Undone(data)) });
    const doing = saga(desk, 'doing', { input: job, id: 'jobId' })
      .step(desk.Do, { done: desk.Done })
      .undo(desk.Undo, { done: desk.Undone });
    return service(desk, [
      worker(desk.Do, { ...options, run }),
      undo,
      post('/jobs', doing),
      post('/jobs/{id}/cancel', doing.cancel),
    ]);
  };
  const order = async (to: Replica, customerId: string, count = 1) => {
    for (let n = 0; n < count; n += 1)
      await bed.request(to, 'POST /jobs', { body: { jobId: `${customerId}${n}`, customerId } });
  };
  const outcomes = () =>
    bed
      .stored('desk')
      .flatMap(({ type, data }) => (type.includes('saga-ended') ? (data as { outcome: string }).outcome : []));
  const depth = () => bed.memory.tasks.queues.get('desk.do')!.depth(bed.clock.now());

  test('are one row each while they wait, and a long backlog gets no copies', async () => {
    const declared = office({ limits: { perSecond: 1 } });
    const [replica] = await startTwo(declared);
    await order(replica, 'a', 200);
    await pass(100_000);
    const resends = bed.stored('desk').filter(({ type }) => type.includes('step-resent'));
    expect(resends.length).toBeLessThanOrEqual(200);
    expect(depth()).toMatchObject({ ready: 0, unsettled: 0, retrying: 0 });
    expect(done).toEqual(done.map((_, n) => `a${n}`));
    await pass(120_000);
    expect([calls.length, outcomes().length]).toEqual([200, 200]);
    await expectLedgerToHold(bed, declared);
  });

  test('start in the order in which they became due, so retries starve no new one', async () => {
    const replica = await bed.start(office(), { settings: { PREFETCH: 2 } });
    [takesMs, fails] = [500, (name) => (name === 'well0' ? undefined : new RetryAfter('1s'))];
    await order(replica, 'throttled', 30);
    await pass(10_000);
    const before = calls.length;
    await order(replica, 'well');
    await bed.clock.until(() => done.length > 0, 10_000);
    const names = calls.slice(before).map(({ name }) => name);
    expect([names.indexOf('well0') > 20, names.length < 34]).toEqual([true, true]);
    expect((await reportOf(replica, 'desk'))?.waiting?.for.process).toBeGreaterThan(20);
  });

  test('start by their priority', async () => {
    const priority = ({ customerId }: Job) => ({ urgent: 1, bulk: 5 })[customerId] ?? 3;
    const replica = await bed.start(office({ priority }), { settings: { PREFETCH: 1 } });
    await pause(replica, 'desk.do');
    for (const customerId of ['bulk', 'usual', 'urgent']) await order(replica, customerId, 2);
    await pass(1_000);
    await pause(replica, 'desk.do', 'resume');
    await pass(2_000);
    expect(done).toEqual(['urgent0', 'urgent1', 'usual0', 'usual1', 'bulk0', 'bulk1']);
  });

  test.each([
    ['worker', [], 'held'],
    ['key', ['b0'], 'running'],
  ] as const)("wait for a provider's word that holds their %s, in all processes", async (holds, meanwhile, status) => {
    const declared = office({ limits: { each: { by: 'customerId' } } });
    const [first, second] = await startTwo(declared);
    fails = () => (calls.length === 0 ? new RetryAfter('40s', { holds }) : undefined);
    await order(first, 'a');
    await pass(500);
    for (const jobId of ['a1', 'b0'])
      await bed.request(second, 'POST /jobs', { body: { jobId, customerId: jobId[0] } });
    await pass(39_000);
    expect([done, (await reportOf(second, 'desk'))?.status]).toEqual([meanwhile, status]);
    await pass(2_000);
    expect(done.toSorted()).toEqual(['a0', 'a1', 'b0']);
    await expectLedgerToHold(bed, declared);
  });

  test.each<[string, () => Error]>([
    ['holds its key, in a worker that declares no keys', () => new RetryAfter('40s', { holds: 'key' })],
    ['holds their worker, and names no time', () => new RetryAfter(null, { holds: 'worker' })],
  ])("wait for a provider's word that %s", async (_, errorOf) => {
    const [first, second] = await startTwo(office({ retries: { wait: '40s' } }));
    fails = () => (calls.length === 0 ? errorOf() : undefined);
    await order(first, 'a');
    await pass(3_000);
    await order(second, 'b');
    await pass(15_000);
    expect(calls).toHaveLength(1);
    await pass(25_000);
    expect(done.toSorted()).toEqual(['a0', 'b0']);
  });

  test.each(['worker', 'key', undefined] as const)(
    "go on when an operator ends a provider's wait that holds: %s",
    async (holds) => {
      const [replica] = await startTwo(office({ limits: { each: { by: 'customerId', atOnce: 1 } } }));
      fails = () => (calls.length === 0 ? new RetryAfter('1d', { holds }) : undefined);
      await order(replica, 'a', 2);
      await pass(5_000);
      await pause(replica, 'desk.do');
      await pause(replica, 'desk.do', 'resume');
      await pass(5_000);
      expect(done).toEqual([]);
      await pause(replica, 'desk.do', 'resume');
      await pass(5_000);
      expect(done).toEqual(['a0', 'a1']);
    },
  );

  test('share the probes, whatever their priority', async () => {
    const priority = ({ customerId }: Job) => (customerId === 'dead' ? 1 : 3);
    const replica = await bed.start(office({ priority, retries: { maxWait: '2s' } }));
    fails = (name) => (name.startsWith('dead') || callsOf(name).length === 0 ? new Error('503') : undefined);
    await order(replica, 'dead', 12);
    await pass(3_000);
    await order(replica, 'blip');
    await pass(20_000);
    expect(done).toEqual(['blip0']);
  });

  test.each<[string, (nth: number) => Error, string[]]>([
    ['is withdrawn if no call has had an effect', () => new RetryAfter('5s', { effect: 'none' }), []],
    ['is withdrawn after ordinary failures without effect', () => new CallFailure('refused', { effect: 'none' }), []],
    [
      'is run to its end if one call may have had an effect',
      (nth) => (nth === 0 ? new Error('timed out') : new RetryAfter('5s', { effect: 'none' })),
      ['a0', 'undo a0'],
    ],
  ])('a cancelled one %s', async (_, errorOf, effects) => {
    const declared = office();
    const [replica] = await startTwo(declared);
    fails = () => errorOf(calls.length);
    await order(replica, 'a');
    await pass(12_000);
    await bed.request(replica, 'POST /jobs/a0/cancel');
    await pass(2_000);
    expect(outcomes()).toEqual(effects.length === 0 ? ['cancelled'] : []);
    fails = () => undefined;
    await pass(6_000);
    expect([done, outcomes(), (await reportOf(replica, 'desk'))?.waiting]).toEqual([effects, ['cancelled'], undefined]);
    await expectLedgerToHold(bed, declared);
  });

  test('one that can never succeed gets no further call until its redrive', async () => {
    const declared = office();
    const [replica] = await startTwo(declared);
    fails = () => new CallFailure('no such account', { permanent: true });
    await order(replica, 'a');
    await pass(200_000);
    expect([calls.length, depth().dead]).toEqual([1, 1]);
    fails = () => undefined;
    await replica.ports.tasks!.redrive('desk.do');
    await pass(1_000);
    expect(outcomes()).toEqual(['confirmed']);
    await expectLedgerToHold(bed, declared);
  });

  test('some that always fail, beside others that succeed, are not called an outage', async () => {
    const [replica] = await startTwo(office());
    [takesMs, fails] = [0, (name) => (name.startsWith('odd') ? new TypeError('no address') : undefined)];
    await order(replica, 'odd', 30);
    for (const customerId of 'abc') {
      await order(replica, customerId);
      await pass(28_000);
      expect(await reportOf(replica, 'desk')).toMatchObject({ status: 'running', lastError: 'no address' });
    }
  });

  test.each([500, 120_000])('a call of hours runs once, although its broker takes it back after %i ms', async (ms) => {
    const declared = office({ deadline: '3h' });
    const replicas = await startTwo(declared);
    takesMs = 600_000;
    await order(replicas[0], 'a');
    await pass(ms);
    for (const session of [...bed.memory.tasks.sessions.keys()]) bed.memory.tasks.endSession(session);
    await pass(70_000);
    expect(depth()).toMatchObject({ ready: 0, unsettled: 0, retrying: 0 });
    await pass(600_000);
    expect([calls.length, outcomes()]).toEqual([1, ['confirmed']]);
    await expectLedgerToHold(bed, declared);
  });
});

test('an aggregate takes the commands that wait for the paused worker which it replaces', async () => {
  const offers = contract('offers', { commands: { Offer: price }, events: { Offered: price } });
  const sender = service(catalog, [
    product,
    on(catalog.PriceSet).send(offers.Offer),
    post('/prices', catalog.SetPrice),
  ]);
  const offer = aggregate(offers, 'offer', {
    id: 'productId',
    initial: {},
    evolve: { Offered: (state) => state },
    decide: { Offer: offers.Offered },
  });
  const old = await bed.start(service(offers, [worker(offers.Offer, { run: offers.Offered })]));
  const prices = await bed.start(sender);
  await pause(old, 'offers.offer');
  const declared = service(offers, [offer]);
  await bed.start(declared);
  // The worker gives rows to some of these after the aggregate has found none.
  await pass(20_000);
  for (const productId of 'abcdef') await bed.request(prices, 'POST /prices', { body: { productId, cents: 1 } });
  await pass(1_000);
  expect((await reportOf(old, 'offers'))?.waiting?.commands).toBeGreaterThan(0);
  await old.stop();
  await pass(10_000);
  const offered = bed.stored('offers').filter(({ type }) => type.includes('offered'));
  expect(offered.map(({ subject }) => subject).sort()).toEqual([...'abcdef'].map((id) => `offer-${id}`));
  await expectLedgerToHold(bed, sender, declared);
});

test.each([
  ['latest', 1],
  ['all', 10],
] as const)("of the ticks that wait with missed: '%s', %i are run", async (missed, count) => {
  const stock = contract('stock', { commands: { Sync: z.object({ runId: id, at: z.iso.datetime() }) } });
  const sync = worker(stock.Sync, { run: ({ at }) => act(at) });
  const replica = await bed.start(
    service(stock, [sync, schedule('sync', { cron: '* * * * *', missed, send: stock.Sync })]),
  );
  await pause(replica, 'stock.sync');
  await pass(630_000 - (bed.clock.now() % 60_000));
  await pause(replica, 'stock.sync', 'resume');
  await pass(5_000);
  expect([done.length, bed.clock.now() - Date.parse(done.at(-1)!) < 60_000]).toEqual([count, true]);
});
