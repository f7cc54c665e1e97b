import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { generateOpenApi } from '@tradewind/chassis/http/openapi.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { personal } from '@tradewind/messages/personal.ts';
import { z } from 'zod';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { get } from '../../http/route.ts';
import { service } from '../../services/service.ts';
import { inspect } from '../../systems/runtime/manifest.ts';
import { status } from '../conformance/hotel.ts';
import { aSale, sale, sales, till, type Sale } from '../conformance/shop.ts';
import { delayCommits, ViewTestBed } from '../conformance/test-bed.ts';
import type { QueryOf } from '../declared-view.ts';
import { view } from '../view.ts';

let clock: VirtualClock;
let bed: ViewTestBed;
beforeEach(() => {
  clock = new VirtualClock();
  bed = new ViewTestBed(clock);
});
afterEach(() => bed.stop());

const base = { from: [till], row: sale, key: 'saleId', on: { Sold: (_: unknown, sold: Sale) => sold } } as const;
const routes = [
  get('/sales', sales, { owner: 'buyerId', shows: 'all' }),
  get('/halls/{hall}/sales', sales),
  get('/totals', sales.totals.perBuyer, { owner: 'buyerId' }),
  get('/count', sales.totals.all),
];
const sell = (saleId: string, more?: Partial<Sale>) => bed.emit('till', till.Sold, aSale(saleId, more));

async function startShop() {
  await sell('a', { cents: 300, hall: 1, title: 'La Bohème' });
  await sell('b', { cents: 20, hall: 2, title: '東京の夜', soldAt: '2026-02-01T10:00:00Z' });
  await sell('c', { cents: 100, hall: 1, title: 'Bohemian nights', buyerId: 'bob' });
  const pod = await bed.start(routes);
  const ids = async (path: string, caller?: string) =>
    ((await pod.get(path, caller)).body['items'] as Sale[]).map(({ saleId }) => saleId).join('');
  return { pod, ids };
}

describe('declaring', () => {
  test('a field that does not fit its index is a type error, and one line when types are not checked', () => {
    // @ts-expect-error A list has no order.
    expect(() => view('v', { ...base, sort: ['tags'] })).toThrow('cannot have tags in "sort", which takes numbers');
    // @ts-expect-error A number has no words.
    expect(() => view('v', { ...base, search: ['cents'] })).toThrow('cannot have cents in "search"');
    // @ts-expect-error The row has no such field.
    expect(() => view('v', { ...base, totals: { t: { by: ['floor'] } } })).toThrow('has floor in "by" of its totals t');
  });

  const secret = sale.extend({ title: personal(z.string(), { subject: 'buyerId' }) });
  test.each<[() => unknown, string]>([
    [() => view('v', { ...base, totals: { t: { by: [], sum: ['rating'] } } }), 'takes whole numbers'],
    [() => view('v', { ...base, row: secret, search: ['title'] }), 'a personal field is sealed'],
    [() => view('v', { ...base, row: secret, totals: { t: { by: ['title'] } } }), 'a personal field is sealed'],
    [() => view('v', { ...base, sort: ['cents', 'cents'] }), 'has cents twice'],
    [() => get('/halls/{hall}/totals', sales.totals.perBuyer), 'begin their "by" with hall'],
    [() => get('/count', sales.totals.all, { owner: 'buyerId' }), 'begin their "by" with buyerId'],
  ])('refusal %#', (declare, line) => expect(declare).toThrow(line));

  test('OpenAPI has the parameters of a list, which are those of its type', () => {
    const { paths } = generateOpenApi(inspect(service(contract('desk'), routes)), { title: 'desk', version: '1' });
    const query: QueryOf<typeof sales> = { sort: '-cents', 'cents.gte': 1, 'soldAt.lt': '', search: '', hall: 1 };
    // @ts-expect-error The hall is not in `sort`.
    void ({ 'hall.gte': 1 } satisfies QueryOf<typeof sales>);
    // @ts-expect-error This view has no `search`.
    void ({ search: 'a' } satisfies QueryOf<typeof status>);
    // @ts-expect-error Totals have no order to choose.
    void ({ buyerId: 'ann', sort: 'cents' } satisfies QueryOf<typeof sales.totals.perBuyer>);
    expect(paths['/sales']).toMatchObject({
      get: {
        parameters: expect.arrayContaining([
          ...Object.keys(query).map((name) => expect.objectContaining({ name, in: 'query' })),
          expect.objectContaining({ name: 'cents.lt', schema: expect.objectContaining({ type: 'number' }) }),
        ]),
      },
    });
  });
});

describe('routes', () => {
  test.each([
    ['/sales?sort=-cents', undefined, 'acb'],
    ['/sales?cents.gt=20&cents.lte=300', undefined, 'ca'],
    ['/sales?soldAt.gte=2026-02-01', undefined, 'b'],
    ['/sales?search=BOHEM', undefined, 'ac'],
    [`/sales?search=${encodeURIComponent('東京')}`, undefined, 'b'],
    ['/sales?search=&sort=cents', undefined, 'bca'],
    ['/halls/1/sales?sort=cents', undefined, 'ca'],
    ['/sales?sort=cents', 'customer:ann', 'ba'],
    ['/sales?search=bohem', 'customer:bob', 'c'],
    ['/sales?sort=cents&buyerId=ann', 'customer:bob', ''],
  ])('%s for %s', async (path, caller, expected) => {
    expect(await (await startShop()).ids(path, caller)).toBe(expected);
  });

  test('a sum that no number holds exactly is refused with its digits, and other groups can still be read', async () => {
    await sell('x', { buyerId: 'cy', cents: Number.MAX_SAFE_INTEGER });
    await sell('y', { buyerId: 'cy', cents: 2 });
    const { pod } = await startShop();
    expect(await pod.get('/totals?buyerId=cy')).toMatchObject({
      status: 422,
      body: { code: 'sum-too-large', detail: expect.stringContaining('9007199254740993') },
    });
    expect((await pod.get('/totals?buyerId=bob')).status).toBe(200);
  });

  test('a customer gets only the totals of their own rows', async () => {
    const { pod } = await startShop();
    const ofBob = { buyerId: 'bob', hall: 1, count: 1, sum: { cents: 100, hall: 1 } };
    expect((await pod.get('/totals?hall=1', 'customer:bob')).body).toEqual({ items: [ofBob] });
    expect((await pod.get('/totals?buyerId=ann', 'customer:bob')).body).toEqual({ items: [] });
    expect((await pod.get('/count')).body).toEqual({ items: [{ count: 3, sum: {} }] });
  });

  test.each([
    ['/sales?sort=hall', 'must be added to \\"sort\\"'],
    ['/sales?sort=title&cents.gt=1', 'sort by the field of the range'],
    ['/sales?sort=title&search=a', 'leave one of them out'],
    ['/sales?cents.gt=1&cents.gte=1', 'two bounds on one side'],
    ['/sales?cents.gt=', '/query/cents.gt'],
    ['/sales?soldAt.gt=soon', 'ISO 8601'],
    ['/totals?hall=1', 'begins with hall'],
  ])('%s is refused', async (path, cure) => {
    const { status, body } = await (await startShop()).pod.get(path);
    expect([status, JSON.stringify(body)]).toEqual([422, expect.stringContaining(cure)]);
  });

  test('a cursor serves only the query that gave it, and its pages skip nothing when rows change', async () => {
    const { pod, ids } = await startShop();
    const cursorOf = async (path: string) =>
      `cursor=${String((await pod.get(`${path}limit=1`, 'customer:ann')).body['nextCursor'])}`;
    const [ofList, ofTotals] = [await cursorOf('/sales?sort=cents&'), await cursorOf('/totals?')];
    for (const [path, caller] of [
      [`/sales?sort=cents&${ofList}`, 'customer:bob'],
      [`/sales?sort=-cents&${ofList}`, 'customer:ann'],
      [`/sales?sort=title&${ofList}`, 'customer:ann'],
      [`/sales?${ofList}`, 'customer:ann'],
      [`/totals?${ofTotals}`, 'customer:bob'],
    ] as const)
      expect((await pod.get(path, caller)).body['code']).toBe('cursor-invalid');
    await bed.emit('till', till.Voided, { saleId: 'b' });
    await sell('before', { cents: 1 });
    const after = await sell('d', { cents: 20 });
    expect(await ids(`/sales?sort=cents&${ofList}&after=${after}`, 'customer:ann')).toBe('da');
  });
});

test('another part asks with types, and is told which index to declare', async () => {
  const { reader } = await bed.startReader(sales);
  const after = await sell('a', { cents: 5 });
  const [group] = (await reader.totals('perBuyer', { where: { buyerId: 'ann' }, after })).items;
  const typed: [number | undefined, number | null | undefined] = [group?.sum.cents, group?.hall];
  expect(typed).toEqual([5, null]);
  // @ts-expect-error The hall is not in `sort`.
  await expect(reader.list({ sort: 'hall' })).rejects.toThrow('no order or range by hall: add it to "sort"');
  // @ts-expect-error Cents are numbers.
  await expect(reader.list({ range: { cents: { gt: '1' } } })).rejects.toThrow('needs a value of the kind integer');
  // @ts-expect-error There are no such totals.
  await expect(reader.totals('perHall')).rejects.toThrow('add them to "totals"');
  const plain = (await bed.startReader(status)).reader;
  // @ts-expect-error This view has no `search`.
  await expect(plain.list({ search: 'a' })).rejects.toThrow('list the fields of its text in "search"');
});

test('a new index needs a new version, which serves what the old one can until it is built', async () => {
  await sell('a');
  await bed.start([view('sales', { ...base, sort: ['cents'] })]);
  const wider = (version: number) => [get('/sales', view('sales', { ...base, sort: ['cents', 'title'], version }))];
  await expect(bed.start(wider(1))).rejects.toThrow(
    'is stored with the indexes [sort cents:integer]: raise its version',
  );
  const pod = await bed.start(
    wider(2),
    delayCommits(() => clock.sleep(10_000)),
  );
  const statuses = () =>
    Promise.all(['cents', 'title'].map(async (sort) => (await pod.get(`/sales?sort=${sort}`)).status));
  expect(await statuses()).toEqual([200, 503]);
  await clock.sleep(30_000);
  expect(await statuses()).toEqual([200, 200]);
});

test('a filter finds a number however it is written', async () => {
  const { ids } = await startShop();
  expect([await ids('/sales?hall=1.0'), await ids('/sales?hall=02')]).toEqual(['ac', 'b']);
});

test('a sort by times that count as text is refused if they may have offsets', () => {
  const sortedBy = (soldAt: z.ZodType<string>) => () =>
    view('v', { ...base, row: sale.extend({ soldAt }), sort: ['soldAt'] });
  expect(sortedBy(z.iso.datetime({ offset: true, precision: -1 }))).toThrow('would sort soldAt as text');
  for (const each of [sale.shape.soldAt, z.iso.datetime({ precision: -1 }), z.string()])
    expect(sortedBy(each)).not.toThrow();
});

test('a time with ten digits of a second sorts by its instant', async () => {
  await sell('late', { soldAt: '2026-01-01T00:00:00.1Z' });
  await sell('early', { soldAt: '2026-01-01T00:00:00.0259123456Z' });
  const { body } = await (await bed.start(routes)).get('/sales?sort=soldAt');
  expect(body['items']).toMatchObject([{ saleId: 'early' }, { saleId: 'late' }]);
});
