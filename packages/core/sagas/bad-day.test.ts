import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { aggregate, contract, id, post, Refusal, saga, service, worker, z } from 'tradewind';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { matches } from './inspection/filter.ts';
import { interveneAll } from './inspection/intervene-all.ts';
import { interventionResultSchema, listSchema, storySchema } from './inspection/schemas.ts';

const order = z.object({ orderId: id });
const shop = contract('shop', {
  commands: { Hold: order, Release: order, Approve: order },
  events: { Held: order, Released: order, Approved: order, Dropped: order },
});
/** No process of the bank runs, so a saga waits for its answer. */
const bank = contract('bank', { commands: { Pay: order }, events: { Paid: order } });

let bed: SystemTestBed;
let api: Replica;
let isStuck: boolean;

const ordering = saga(shop, 'order', {
  input: order,
  id: 'orderId',
  cancelled(data) {
    if (data.orderId === 'bug') throw new Error('the code has a bug');
    return shop.Dropped(data);
  },
})
  .step(shop.Hold, { done: shop.Held })
  .undo(shop.Release, { done: shop.Released })
  .waitFor(shop.Approved, { key: 'orderId', timeout: '1h' })
  .wait('10s', { name: 'rest' })
  .step(bank.Pay, { done: bank.Paid, pivot: true, attempts: Infinity, timeout: '5s' });

const declared = service(shop, [
  worker(shop.Hold, {
    run(data) {
      if (data.orderId.startsWith('gone')) throw new Refusal('sold-out', 'Nothing is left.');
      return shop.Held(data);
    },
  }),
  worker(shop.Release, {
    run(data) {
      if (isStuck) throw new Refusal('shelf-stuck', 'The shelf is stuck.');
      return shop.Released(data);
    },
  }),
  aggregate(shop, 'approval', { id: 'orderId', initial: 0, decide: { Approve: shop.Approved }, evolve: {} }),
  post('/orders', ordering),
  post('/approvals', shop.Approve),
]);

beforeEach(async () => {
  [bed, isStuck] = [new SystemTestBed(), false];
  api = await bed.start(declared);
  await api.ports.tasks!.declare({
    exchanges: [],
    queues: [{ name: 'bank.pay' }],
    bindings: [{ exchange: 'tradewind.commands', queue: 'bank.pay', pattern: 'bank.pay' }],
  });
});
afterEach(() => bed.stop());

async function send(path: string, ...ids: string[]): Promise<void> {
  for (const orderId of ids) await bed.request(api, `POST ${path}`, { body: { orderId } });
  await bed.clock.sleep(1_000);
}

/** Returns the ids of each page. */
async function pages(query: string, cursor = ''): Promise<string[]> {
  const { sagas, nextCursor } = listSchema.parse((await bed.request(api, `GET /sagas/order?${query}${cursor}`)).body);
  return [sagas.map((each) => each.id).join(), ...(nextCursor ? await pages(query, `&cursor=${nextCursor}`) : [])];
}

const story = async (orderId: string) =>
  storySchema.parse((await bed.request(api, `GET /sagas/order/${orderId}`)).body);

function intervene(path: 'resumptions' | 'cancellations', body: object, at = api, shares: object[] = []) {
  return interveneAll(
    async (cursor) => {
      const answer = await bed.request(at, `POST /sagas/order/${path}`, { body: { dryRun: false, ...body, cursor } });
      return interventionResultSchema.parse(answer.body);
    },
    (share) => shares.push(share),
  );
}

/** Leaves sagas at `pay` for 50 s, at `approved` for 62 s and for 2 s, at `rest`, failed, and cancelled at `hold`. */
async function haveBadDay(): Promise<void> {
  await send('/orders', 'paying', 'resting', 'old', 'failed', 'gone1');
  await send('/approvals', 'paying');
  await bed.clock.sleep(57_000);
  isStuck = true;
  await intervene('cancellations', { ids: ['failed'] });
  await send('/orders', 'young', 'gone2');
  await send('/approvals', 'resting');
}

test('sagas are found by state, step, reason and age, ended ones too, in pages', async () => {
  await haveBadDay();
  const expected = {
    'step=approved': ['old,young'],
    'step=approved&limit=1': ['old', 'young', ''],
    'step=release': ['failed'],
    'step=hold&state=all&limit=1': ['gone1', 'gone2'],
    'olderThan=45s': ['old,paying'],
    'olderThan=45s&step=pay': ['paying'],
    'newerThan=45s&state=running': ['young,resting'],
    'newerThan=45s&state=cancelled': ['gone2'],
    'reason=SHELF': ['failed'],
    'reason=hold-rejected&state=all': ['gone1,gone2'],
    'reason=sold-out&state=cancelled&olderThan=1m': ['gone1'],
    'reason=sold-out': [''],
  };
  const found = await Promise.all(Object.keys(expected).map(async (query) => [query, await pages(query)]));
  expect(Object.fromEntries(found)).toEqual(expected);
  expect((await bed.request(api, 'GET /sagas/order?olderThan=soon')).status).toBe(422);
  const atItems = { ...(await story('old')), steps: ['hold.3', 'charge~1'] };
  expect(['hold', 'charge', 'hold.3', 'hold.4', 'hol'].filter((step) => matches(atItems, { step }, 0))).toEqual([
    'hold',
    'charge',
    'hold.3',
  ]);
});

test('each saga says what it waits for, in the list as in its story', async () => {
  await haveBadDay();
  const { sagas } = listSchema.parse((await bed.request(api, 'GET /sagas/order?state=all')).body);
  const after = async (orderId: string, ms: number) =>
    new Date(Date.parse((await story(orderId)).updatedAt) + ms).toISOString();
  expect(Object.fromEntries(sagas.map((each) => [each.id, each.waits]))).toMatchObject({
    paying: [{ step: 'pay', for: 'answer', message: 'bank.Pay', attempt: 4, until: await after('paying', 40_000) }],
    old: [{ step: 'approved', for: 'event', message: 'shop.Approved', until: await after('old', 3_600_000) }],
    resting: [{ step: 'rest', for: 'time', until: await after('resting', 10_000) }],
    failed: [{ step: 'release', for: 'operator' }],
    gone1: undefined,
  });
  for (const each of sagas) expect((await story(each.id)).waits).toEqual(each.waits);
});

test('hundreds of sagas are cancelled and resumed by filter, each once, and a dry run changes nothing', async () => {
  const ids = Array.from({ length: 230 }, (_, n) => `o${n}`).sort();
  await send('/orders', ...ids);
  await bed.clock.sleep(30_000);
  await send('/orders', 'young');
  const idsOf = async (...request: Parameters<typeof intervene>) =>
    (await intervene(...request)).sagas.map((each) => each.id);
  const stored = bed.stored('shop').length;
  const shares: object[] = [];
  expect(await idsOf('cancellations', { olderThan: '20s', dryRun: true }, api, shares)).toEqual(ids);
  expect(shares).toEqual([100, 200].map((done) => ({ done, of: 231 })));
  expect(bed.stored('shop')).toHaveLength(stored);
  isStuck = true;
  expect(await idsOf('cancellations', { olderThan: '20s' })).toEqual(ids);
  await bed.clock.sleep(1_000);
  expect(await idsOf('resumptions', { reason: 'another' })).toEqual([]);
  isStuck = false;
  expect(await idsOf('resumptions', { reason: 'shelf' })).toEqual(ids);
  await bed.clock.sleep(1_000);
  expect(await pages('state=open')).toEqual(['young']);
  const { events, ...last } = await story('o7');
  expect(last).toMatchObject({ state: 'cancelled', reason: 'requested', stoppedAt: ['approved'] });
  expect(events.filter(({ by }) => by === 'operator:olga').map(({ name }) => name)).toEqual(
    expect.arrayContaining(['SagaCompensating', 'SagaResumed']),
  );
  await intervene('cancellations', {});
  await expectLedgerToHold(bed, declared, service(bank, [worker(bank.Pay, { run: bank.Paid })]));
});

test('a saga that cannot be cancelled is skipped with the reason, and the others go on', async () => {
  await send('/orders', 'bug', 'paying', 'well', 'gone');
  await send('/approvals', 'paying');
  await bed.clock.sleep(11_000);
  expect(await intervene('cancellations', { ids: ['bug', 'gone', 'paying', 'well', 'well', 'nobody'] })).toMatchObject({
    sagas: [{ id: 'well' }],
    skipped: [
      { id: 'bug', why: 'the code has a bug' },
      { id: 'gone', why: 'it is cancelled' },
      { id: 'paying', why: 'its step pay may have been done, and cannot be undone' },
    ],
  });
});

test('a saga that leaves its step after it was found is not cancelled', async () => {
  await send('/orders', 'quick');
  let isArmed = false;
  const slow = await bed.start(declared, {
    ports({ store }) {
      const load: EventStore['load'] = async (wanted) => {
        const loaded = await store!.load(wanted);
        if (isArmed) await ((isArmed = false), send('/approvals', 'quick'));
        return loaded;
      };
      return { store: { ...store!, load } };
    },
  });
  await bed.clock.sleep(10_000);
  isArmed = true;
  expect(await intervene('cancellations', { step: 'approved' }, slow)).toEqual({
    sagas: [],
    skipped: [{ id: 'quick', why: 'it has moved on' }],
  });
});

test.each(['resumptions', 'cancellations'])('%s need an operator, who says whether it is a dry run', async (path) => {
  const statusOf = async (caller: string, body: object) =>
    (await bed.request(api, `POST /sagas/order/${path}`, { caller, body })).status;
  expect([
    await statusOf('customer:ada', { dryRun: true }),
    await statusOf('operator:olga', {}),
    await statusOf('operator:olga', { dryRun: false, stepp: 'pay' }),
    await statusOf('operator:olga', { dryRun: false, step: '' }),
  ]).toEqual([403, 422, 422, 422]);
});
