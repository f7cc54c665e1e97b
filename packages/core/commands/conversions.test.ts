import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { aggregate, contract, get, id, on, post, saga, service, system, view, worker, z } from 'tradewind';
import { given } from 'tradewind/testing';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import { warningsIn } from '../services/service.ts';
import { messageSchemasOf } from '../systems/documents/message-schemas.ts';
import { assembleSystem } from '../systems/system.ts';

const cents = z
  .number()
  .transform((euros) => Math.round(euros * 100))
  .pipe(z.int());
const tags = z
  .string()
  .transform((text) => text.split(','))
  .pipe(z.array(z.string()));
const payment = z.object({ paymentId: id, amount: cents, tags: tags.prefault('new') });
const tills = contract('tills', {
  commands: { Record: payment, Charge: payment, Refund: payment },
  events: { Recorded: payment, Begun: payment, Charged: payment },
});
const till = aggregate(tills, 'till', {
  id: 'paymentId',
  initial: { amount: 0 },
  decide: { Record: (data) => tills.Recorded(data) },
  evolve: { Recorded: (_, { amount }) => ({ amount }) },
});
let seen: number[];
const charge = worker(tills.Charge, { run: (data) => (seen.push(data.amount), tills.Charged(data)) });
const refund = worker(tills.Refund, { run: (data) => void seen.push(data.amount) });
const paying = saga(tills, 'paying', { input: payment, id: 'paymentId', started: tills.Begun })
  .startOn(tills.Recorded, (data) => data)
  .step(tills.Charge, { done: tills.Charged, mayStay: true })
  .step(tills.Refund, { done: tills.Charged, data: (input, answers) => answers.Charged ?? input, mayStay: true });
const paid = view('paid', {
  from: [tills],
  row: payment,
  key: 'paymentId',
  on: { Begun: (_, data) => data, Charged: (row) => row },
});
const declared = service(tills, [
  ...[till, charge, refund, paying, paid],
  ...[post('/records', tills.Record), get('/records/{id}', till), get('/paid/{id}', paid)],
  ...[post('/payments', paying), get('/payments/{id}', paying)],
]);

let bed: SystemTestBed;
beforeEach(() => {
  bed = new SystemTestBed();
  seen = [];
});
afterEach(() => bed.stop());

test.each(['/payments', '/records'])('12.50 euros at %s are 1,250 cents at every hop', async (path) => {
  const replica = await bed.start(declared);
  await bed.request(replica, `POST ${path}`, { body: { paymentId: 'p1', amount: 12.5, tags: 'a,b' } });
  const converted = { paymentId: 'p1', amount: 1250, tags: ['a', 'b'] };
  expect(await ending(bed, replica, '/payments/p1')).toMatchObject({ outcome: 'confirmed', input: converted });
  expect(seen).toEqual([1250, 1250]);
  const own = bed.stored('tills').filter(({ type }) => type.startsWith('tradewind.tills.'));
  expect(own.map(({ data }) => data)).toEqual(own.map(() => converted));
  await expectLedgerToHold(bed, declared);
  expect((await bed.request(replica, 'GET /paid/p1')).body).toEqual(converted);
});

test('a test by `given` converts as the running service does', () => {
  const recorded = tills.Recorded({ paymentId: 'p1', amount: 1250, tags: ['new'] });
  const request = { type: 'Record' as const, data: JSON.parse('{ "paymentId": "p1", "amount": 12.5 }') };
  given(till).when(request).thenEvents(recorded).thenState({ amount: 1250 });
  given(till, recorded).thenState({ amount: 1250 });
  expect(() =>
    given(till)
      .when(request)
      .thenEvents(tills.Recorded({ ...recorded.data, amount: 125 })),
  ).toThrow();
  given(paying, request.data).thenSent(tills.Charge(recorded.data));
});

test('a step converts a plain input, and not an answer that it reads', () => {
  const plain = z.object({ paymentId: id, amount: z.number() });
  const due = plain.extend({ amount: cents });
  const bank = contract('bank', { commands: { Pay: due, Tip: due, Book: due }, events: { Paid: due } });
  const done = bank.Paid;
  const part = saga(bank, 'paying', { input: plain, id: 'paymentId' })
    .step(bank.Pay, { done, mayStay: true })
    .step(bank.Tip, { done, mayStay: true })
    .step(bank.Book, { done, alongside: true, data: (input, answers) => answers.Paid ?? input, mayStay: true });
  const converted = { paymentId: 'p1', amount: 1200 };
  given(part, { paymentId: 'p1', amount: 12 })
    .thenSent(bank.Pay(converted))
    .when(bank.Paid(converted))
    .thenSent(bank.Tip(converted), bank.Book(converted));
});

test("an event's published schema describes what its readers get", () => {
  const schemas = messageSchemasOf(assembleSystem(system('cash', { services: [declared] }), [declared]));
  expect(schemas.get('tradewind.tills.recorded.v1.json')).toMatchObject({
    properties: { amount: { type: 'integer' }, tags: { type: 'array' } },
  });
});

test('the checks of a whole body see converted fields, the defaults of an absent body, and the id that was made', async () => {
  const range = z
    .object({ rangeId: id.overwrite((text) => `r-${text}`), from: cents.prefault(1), to: cents.prefault(2) })
    .refine(({ from, to }) => to - from <= 100);
  const ranges = contract('ranges', { commands: { Set: range }, events: { WasSet: range } });
  const part = aggregate(ranges, 'range', { id: 'rangeId', initial: 0, decide: { Set: ranges.WasSet }, evolve: {} });
  const replica = await bed.start(service(ranges, [part, post('/ranges', ranges.Set)]));
  expect((await bed.request(replica, 'POST /ranges', { body: { from: 1, to: 3 } })).status).toBe(422);
  const { body } = await bed.request(replica, 'POST /ranges');
  expect(body.events).toEqual([{ type: 'WasSet', data: { rangeId: body.id, from: 100, to: 200 } }]);
  expect(body.id).toMatch(/^r-[\da-f]{8}-/);
});

const priced = z.object({ itemId: id, price: z.number() });
const items = contract('items', { commands: { Price: priced }, events: { Priced: priced, Sold: priced } });
const pricesBy = (sold: (price: number) => number) =>
  view('prices', {
    from: [items],
    row: z.object({ price: cents }),
    key: 'itemId',
    on: { Priced: (_, { price }) => ({ price }), Sold: (row) => row && { price: sold(row.price) } },
  });
const at = (price: number) => ({ itemId: 'i1', price });

test("a conversion that only a view's row has runs on what an event brings, and not on what the row keeps", () => {
  const priced = given(
    pricesBy((price) => price),
    items.Priced(at(1)),
  ).thenRow('i1', { price: 100 });
  priced.when(items.Sold(at(1))).thenRow('i1', { price: 100 });
  priced.when(items.Priced(at(100))).thenRow('i1', { price: 10_000 });
  expect(() =>
    given(
      pricesBy((price) => price + 1),
      items.Priced(at(1)),
      items.Sold(at(1)),
    ),
  ).toThrow('convert it in the handler');
});

test('a conversion that only an event has runs when the event is made, and is refused if the state keeps its result', () => {
  const late = contract('late', { commands: { Price: priced }, events: { Priced: priced.extend({ price: cents }) } });
  const rules = { id: 'itemId' as const, initial: 0, decide: { Price: late.Priced } };
  given(aggregate(late, 'item', { ...rules, evolve: {} }))
    .when(late.Price(at(12)))
    .thenEvents(late.Priced(at(12)));
  expect(() => aggregate(late, 'item', { ...rules, evolve: { Priced: (_, { price }) => price } })).toThrow(
    'late.Priced would convert price',
  );
  expect(warningsIn(declared)).toEqual([]);
});

describe('two functions that only seem to be the same', () => {
  const withFee = (from: number) =>
    z.object({ paymentId: id, amount: z.number().overwrite((euros) => 100 * euros + (euros > from ? 500 : 0)) });
  const [first, second] = [withFee(5_000), withFee(9_000)];
  const plain = z.object({ paymentId: id });
  const bank = contract('bank', { commands: { Pay: second }, events: { Paid: plain } });
  const desk = contract('desk');

  /** Declares one part of each kind that makes a value of the schema `second` from one of the schema `from`. */
  function servicesWith(from: typeof first) {
    const own = contract('own', { commands: { Do: from }, events: { Done: second } });
    const selling = contract('shop', { events: { Sold: from } });
    return [
      () => service(own, [worker(own.Do, { run: own.Done })]),
      () =>
        service(desk, [
          saga(desk, 'paying', { input: from, id: 'paymentId' }).step(bank.Pay, { done: bank.Paid, mayStay: true }),
        ]),
      () => service(desk, [on(selling.Sold).send(bank.Pay)]),
      () =>
        service(desk, [
          view('sold', { from: [selling], row: second, key: 'paymentId', on: { Sold: (_, data) => data } }),
        ]),
    ];
  }

  test.each([
    [0, 'own.Done', 'own.Do'],
    [1, 'bank.Pay', 'the input of the saga paying'],
    [2, 'bank.Pay', 'shop.Sold'],
    [3, 'the view sold', 'shop.Sold'],
  ])('are refused, with the way to be sure: %i, %s and %s', (at, own, other) => {
    expect(servicesWith(first)[at]).toThrow(
      new RegExp(`amount in ${own} may be the same as that of amount in ${other},.* the same schema`),
    );
  });

  test('are accepted once the schema is shared', () => {
    expect(servicesWith(second.extend({})).flatMap((declare) => warningsIn(declare()))).toEqual([]);
  });
});
