import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { memoryBacklogs } from '@tradewind/event-store/memory/backlog.ts';
import { storeErrors, type EventStore } from '@tradewind/event-store/port.ts';
import { aggregate, contract, id, on, post, service, z } from 'tradewind';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { SharedProcess } from '../parts/runtime/shared-process.ts';
import type { DeclaredService } from '../services/service.ts';
import type { Limits } from './limits.ts';

const price = z.object({ productId: id, cents: z.int() });
type Price = z.infer<typeof price>;
const catalog = contract('catalog', { commands: { SetPrice: price }, events: { PriceSet: price } });
const product = aggregate(catalog, 'product', {
  id: 'productId',
  initial: {},
  evolve: { PriceSet: (state) => state },
  decide: { SetPrice: catalog.PriceSet },
});
const QUEUE = 'catalog.on-price-set';
const IN_ORDER = { each: { by: 'productId', atOnce: 1 } } as const;

let bed: SystemTestBed;
let calls: { name: string; signal: AbortSignal; token: number | undefined }[];
/** The calls that have returned. */
let ended: string[];
/** How long a call takes. It ignores its signal. */
let takesMs: (name: string) => number;

beforeEach(() => {
  bed = new SystemTestBed();
  calls = [];
  ended = [];
  takesMs = () => 50;
});
afterEach(() => bed.stop());

function shop(limits: Limits<Price>, deadline: '2s' | '1h' = '2s') {
  const copying = on(catalog.PriceSet).run(
    async ({ productId, cents }, { signal, fencingToken }) => {
      const name = `${productId} ${cents}`;
      const ms = takesMs(name);
      calls.push({ name, signal, token: fencingToken });
      // A call may outlast its test.
      const endedInTest = ended;
      await bed.clock.sleep(ms);
      endedInTest.push(name);
    },
    { limits, deadline },
  );
  return service(catalog, [product, copying, post('/prices', catalog.SetPrice)]);
}

const pass = (ms: number) => bed.clock.sleep(ms);
const begun = () => calls.map(({ name }) => name);
const setPrice = (to: Replica, productId: string, cents: number) =>
  bed.request(to, 'POST /prices', { body: { productId, cents } });
const onlyFirstTakes = (ms: number) => () => (calls.length === 0 ? ms : 50);

describe('a call that goes on after its deadline', () => {
  test("is not passed by a newer command with keep: 'latest'", async () => {
    const declared = shop({ each: { ...IN_ORDER.each, keep: 'latest' } });
    const replica = await bed.start(declared);
    await bed.start(declared);
    takesMs = onlyFirstTakes(30_000);
    await setPrice(replica, 'tea', 1);
    await pass(5_000);
    await setPrice(replica, 'tea', 2);
    await pass(40_000);
    expect(ended).toEqual(['tea 1', 'tea 2']);
    await expectLedgerToHold(bed, declared);
  });

  test('counts for atOnce', async () => {
    const declared = shop({ atOnce: 2 });
    const replica = await bed.start(declared);
    await bed.start(declared);
    takesMs = () => 30_000;
    for (const productId of 'abcdef') await setPrice(replica, productId, 1);
    await pass(28_000);
    expect(calls).toHaveLength(2);
  });

  test('keeps its key for a lease after its process has stopped', async () => {
    const declared = shop(IN_ORDER);
    const first = await bed.start(declared);
    takesMs = onlyFirstTakes(3_600_000);
    for (const cents of [1, 2]) await setPrice(first, 'tea', cents);
    await pass(5_000);
    await bed.start(declared);
    await first.stop();
    await pass(8_000);
    expect(begun()).toEqual(['tea 1']);
    await pass(30_000);
    expect(ended).toEqual(['tea 1', 'tea 2']);
  });
});

describe('a call that hangs', () => {
  /** Starts a process whose supervisor starts another in its place. @returns why each was replaced */
  async function supervise(declared: DeclaredService, reasons: string[] = []) {
    const replaceProcess = (reason: string) => {
      reasons.push(reason);
      void replica.stop().then(() => supervise(declared, reasons));
    };
    const sharedProcess = new SharedProcess({ replaceProcess });
    const replica: Replica = await bed.start(declared, { ports: () => ({ sharedProcess }) });
    return { replica, reasons };
  }

  test('has its process replaced three minutes after its deadline, and its key then goes on', async () => {
    const declared = shop(IN_ORDER);
    const { replica, reasons } = await supervise(declared);
    takesMs = onlyFirstTakes(86_400_000);
    for (const cents of [1, 2]) await setPrice(replica, 'tea', cents);
    await pass(181_000);
    expect(reasons).toEqual([]);
    await pass(40_000);
    expect([reasons, ended]).toEqual([[expect.stringMatching(`${QUEUE} still runs`)], ['tea 1', 'tea 2']]);
    await expectLedgerToHold(bed, declared);
  });

  test('in five processes is set aside', async () => {
    const { replica, reasons } = await supervise(shop(IN_ORDER));
    takesMs = (name) => (name === 'tea 1' ? 86_400_000 : 50);
    for (const cents of [1, 2]) await setPrice(replica, 'tea', cents);
    await pass(1_200_000);
    expect([reasons.length, ended, bed.warnings.at(-1)]).toEqual([
      5,
      ['tea 2'],
      expect.stringMatching('is set aside, since 5 processes were replaced'),
    ]);
  });
});

describe('a process that is cut off from its database', () => {
  /** Starts a process whose steps in the backlog fail while `isCut` says so. */
  function startCuttable(declared: DeclaredService, isCut: () => boolean, stepBacklog?: EventStore['stepBacklog']) {
    const cut = (store: EventStore): EventStore['stepBacklog'] => {
      return (...step) =>
        isCut() ? Promise.reject(storeErrors.error('store-unavailable')) : (stepBacklog ?? store.stepBacklog)(...step);
    };
    return bed.start(declared, { ports: ({ store }) => ({ store: { ...store!, stepBacklog: cut(store!) } }) });
  }

  test.each([
    [8_000, [false]],
    [30_000, ['worker-lease-lost']],
  ])('for %i ms aborts its calls only if its lease ends, before another has them', async (ms, aborts) => {
    let isCut = false;
    const declared = shop(IN_ORDER, '1h');
    const first = await startCuttable(declared, () => isCut);
    takesMs = onlyFirstTakes(100_000);
    await setPrice(first, 'tea', 1);
    await bed.clock.until(() => calls.length > 0);
    isCut = true;
    bed.clock.after(ms, () => (isCut = false));
    await bed.start(declared);
    await pass(14_500);
    expect(calls.map(({ signal }) => signal.aborted && signal.reason.code)).toEqual(aborts);
    await pass(120_000);
    await expectLedgerToHold(bed, declared);
  });

  test.each(['before', 'after'])(
    "keeps its key from a process that starts %s a step forward of the database's clock",
    async (when) => {
      let isCut = false;
      let stepMs = 0;
      const clock = Object.create(bed.clock, { now: { value: () => bed.clock.now() + stepMs } }) as Clock;
      const { stepBacklog } = memoryBacklogs(bed.memory.of('catalog').store.backlogs, clock);
      const declared = shop(IN_ORDER, '1h');
      const start = (cut: () => boolean) => startCuttable(declared, cut, stepBacklog);
      const first = await start(() => isCut);
      takesMs = onlyFirstTakes(20_000);
      await setPrice(first, 'tea', 1);
      await bed.clock.until(() => calls.length > 0);
      isCut = true;
      if (when === 'before') await start(() => false);
      await pass(1_000);
      stepMs = 50_000;
      if (when === 'after') await start(() => false);
      await pass(8_000);
      isCut = false;
      await pass(30_000);
      expect(begun()).toEqual(['tea 1']);
    },
  );
});

test("commands in which no key is found are all run in spite of keep: 'latest', and are reported", async () => {
  const by = (data: Price) => (data as Price & { sku: string }).sku;
  const replica = await bed.start(shop({ each: { by, atOnce: 1, keep: 'latest' } }));
  for (const productId of 'abcd') await setPrice(replica, productId, 1);
  await pass(5_000);
  expect([ended.toSorted(), bed.warnings]).toEqual([
    ['a 1', 'b 1', 'c 1', 'd 1'],
    [expect.stringMatching('gives undefined')],
  ]);
});

test("each call of a key gets a higher fencing token, in any process, and after a restore of the worker's state", async () => {
  const declared = shop(IN_ORDER);
  const replica = await bed.start(declared);
  await bed.start(declared);
  takesMs = onlyFirstTakes(3_000);
  for (const cents of [1, 2, 3]) await setPrice(replica, 'tea', cents);
  await pass(10_000);
  await replica.ports.store!.stepBacklog(QUEUE, { state: { lastToken: null } });
  await setPrice(replica, 'tea', 4);
  await pass(2_000);
  const tokens = calls.map(({ token }) => token!);
  expect(begun()).toEqual(['tea 1', 'tea 1', 'tea 2', 'tea 3', 'tea 4']);
  expect([...new Set(tokens.filter(Number.isSafeInteger))].sort((a, b) => a - b)).toEqual(tokens);
});
