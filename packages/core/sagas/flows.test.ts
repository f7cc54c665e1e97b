import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { aggregate, contract, get, id, post, saga, service, z } from 'tradewind';
import { given } from 'tradewind/testing';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import type { Saga } from './saga.ts';

const ofCart = z.object({ cartId: id });
const seat = ofCart.extend({ seatId: z.string() });
const payment = ofCart.extend({ receipt: z.string() });
const cart = ofCart.extend({ seats: z.array(z.object({ seatId: z.string() })), at: z.string().optional() });
const box = contract('box', {
  commands: { Hold: seat, Release: seat, Charge: ofCart, Refund: payment, Call: ofCart, Sign: ofCart },
  events: {
    Held: seat,
    Gone: seat,
    Released: seat,
    Charged: payment,
    Declined: ofCart,
    Refunded: ofCart,
    Called: ofCart,
    Signed: ofCart,
    Done: seat,
    Failed: seat,
  },
});
const buying = saga(box, 'buying', { input: cart, id: 'cartId' });
const c = { cartId: 'c1' };
const s = (seatId: string) => ({ ...c, seatId });
const cartOf = (...seats: string[]) => ({ ...c, seats: seats.map((seatId) => ({ seatId })) });
const seats = { each: (input: z.output<typeof cart>) => input.seats, by: 'seatId' } as const;
const held = { done: box.Held, rejected: box.Gone };
const holding = buying.step(box.Hold, { ...seats, ...held, atOnce: 2 }).undo(box.Release, { done: box.Released });
const call = { done: box.Called };
const charge = { done: box.Charged, tolerated: box.Declined };
const charged = (receipt = 'r') => box.Charged({ ...c, receipt });

describe('a condition', () => {
  const tolerant = buying
    .step(box.Charge, charge)
    .undo(box.Refund, {
      done: box.Refunded,
      data: (input, { Charged }) => ({ ...input, receipt: Charged?.receipt ?? '' }),
    })
    .step(box.Call, { ...call, when: box.Declined })
    .undo(box.Sign, { done: box.Signed })
    .wait('1d');

  test('leads another way after a tolerated rejection, which is not undone', () => {
    const calling = given(tolerant, cartOf()).when(box.Declined(c)).thenSent(box.Call(c));
    calling.whenCancelled().thenSent(box.Sign(c)).when(box.Signed(c)).thenSent().thenStatus('ended');
  });

  test('that skips a step skips its compensation too', () => {
    given(tolerant, cartOf(), charged())
      .thenWaitsFor('wait')
      .whenCancelled()
      .thenSent(box.Refund({ ...c, receipt: 'r' }));
  });

  test('that skips every step confirms the saga with its start, and publishes both', () => {
    const announcing = saga(box, 'short', { input: seat, id: 'cartId', started: box.Held, confirmed: box.Done });
    given(announcing.step(box.Call, { ...call, when: () => false, mayStay: true }))
      .whenStarted(s('a'))
      .thenPublished(box.Held(s('a')), box.Done(s('a')))
      .thenStatus('ended');
  });

  test.each([
    [[], 'sign'],
    [['a'], 'call'],
    [['a', 'b'], 'charge'],
  ])('chooses one arm of branches inside branches: %j', (chosen, step) => {
    const branching = buying.branch('any', {
      when: (input) => input.seats.length > 0,
      then: (some) =>
        some.branch('many', {
          when: (input) => input.seats.length > 1,
          then: (many) => many.step(box.Charge, { ...charge, mayStay: true }),
          otherwise: (one) => one.step(box.Call, { ...call, mayStay: true }),
        }),
      otherwise: (none) => none.step(box.Sign, { done: box.Signed, mayStay: true }),
    });
    const answer = { sign: box.Signed(c), call: box.Called(c), charge: charged() }[step]!;
    given(branching, cartOf(...chosen))
      .thenWaitsFor(step)
      .when(answer)
      .thenStatus('ended');
  });

  test('that is an event does not hold for an event of the same name from another service', () => {
    const bank = contract('bank', { commands: { Lend: ofCart }, events: { Signed: ofCart, Denied: ofCart } });
    const lending = buying
      .step(box.Sign, { done: box.Signed, mayStay: true })
      .step(bank.Lend, { done: bank.Signed, tolerated: bank.Denied, mayStay: true })
      .step(box.Call, { ...call, when: bank.Signed, mayStay: true });
    given(lending, cartOf(), box.Signed(c)).when(bank.Denied(c)).thenSent().thenConfirmed();
    given(lending, cartOf(), box.Signed(c)).when(bank.Signed(c)).thenSent(box.Call(c));
  });

  test('cancels the saga by cancelIf', () => {
    const checked = holding.cancelIf('too-many', (_, { Held }) => Object.keys(Held).length > 1);
    given(checked, cartOf('a'), box.Held(s('a'))).thenConfirmed();
    given(checked, cartOf('a', 'b'), box.Held(s('a')), box.Held(s('b'))).thenCancelled('too-many');
  });
});

describe('a list', () => {
  test('has no more items in flight than atOnce, and undoes exactly those that may have been done', () => {
    given(holding)
      .whenStarted(cartOf('a', 'b', 'c', 'd', 'e'))
      .thenSent(box.Hold(s('a')), box.Hold(s('b')))
      .when(box.Held(s('b')))
      .thenSent(box.Hold(s('c')))
      .when(box.Held(s('c')), { item: 'c' })
      .thenSent(box.Hold(s('d')))
      .when(box.Gone(s('d')))
      .thenCancelled('hold-rejected')
      .thenSent(box.Release(s('c')), box.Release(s('b')))
      .when(box.Released(s('b')), { item: 'b' })
      .thenSent(box.Release(s('a')))
      .when(box.Released(s('c')))
      .when(box.Released(s('a')))
      .thenStatus('ended');
  });

  test('gives its answers by key and in its order, whatever text a key is', () => {
    const listing = holding.step(box.Refund, {
      done: box.Refunded,
      data: (input, { Held }) => ({
        ...input,
        receipt: Object.entries(Held)
          .map(([key, { seatId }]) => `${key}=${seatId}`)
          .join(),
      }),
      mayStay: true,
    });
    given(listing, cartOf('__proto__', 'a.1~:'))
      .when(box.Held(s('a.1~:')), { item: 'a.1~:' })
      .when(box.Held(s('__proto__')))
      .thenSent(box.Refund({ ...c, receipt: '__proto__=__proto__,a.1~:=a.1~:' }));
    given(listing, cartOf('12', 'a', '3'), box.Held(s('12')), box.Held(s('a')))
      .when(box.Held(s('3')))
      .thenSent(box.Refund({ ...c, receipt: '12=12,a=a,3=3' }));
    given(listing)
      .whenStarted(cartOf())
      .thenSent(box.Refund({ ...c, receipt: '' }));
  });

  test.each([
    ['an item twice', cartOf('a', 'a')],
    ['too many items', cartOf(...Array.from({ length: 2_001 }, (_, at) => `s${at}`))],
    ['a key with a line break', cartOf('a\nb')],
  ])('with %s cancels the saga before it sends any', (_, input) => {
    given(holding).whenStarted(input).thenSent().thenCancelled('hold-invalid');
  });

  test('is undone with its own answers, although another list has the same keys', () => {
    const paying = (parent: typeof buying, name: string) =>
      parent.step(box.Charge, { name, each: () => ['a'], done: box.Charged }).undo(box.Refund, {
        name: `refund-${name}`,
        done: box.Refunded,
        data: (input, { Charged }, { item }) => ({ ...input, receipt: Charged[item]?.receipt ?? 'unknown' }),
      });
    const twice = paying(paying(buying, 'deposit'), 'rest').wait('1d');
    given(twice, cartOf(), charged('one'), charged('two'))
      .whenCancelled()
      .when(box.Refunded(c))
      .thenSent(box.Refund({ ...c, receipt: 'one' }));
    given(twice, cartOf(), charged('one'))
      .whenCancelled()
      .thenSent(box.Refund({ ...c, receipt: 'unknown' }));
  });

  test('goes on with its other compensations once a rejected one is resumed', () => {
    given(holding, cartOf('a', 'b'), box.Held(s('a')))
      .whenCancelled()
      .whenRefused(box.Release, { item: 'b' })
      .thenStatus('compensation-failed')
      .when(box.Released(s('a')), { item: 'a' })
      .whenResumed()
      .thenSent(box.Release(s('b')));
  });
});

describe('time', () => {
  const reminding = buying.waitUntil(({ at }) => at ?? '').step(box.Call, { ...call, mayStay: true });
  const inDays = (days: number) =>
    given(
      buying.waitUntil((_, __, { now }) => now + days * 86_400_000).step(box.Call, { ...call, mayStay: true }),
      cartOf(),
    );

  test('a wait ends at its date, also one in the past or in 20 years', () => {
    inDays(30).whenTimePasses('2591999s').thenSent().whenTimePasses('1s').thenSent(box.Call(c));
    inDays(-1).whenTimePasses('1ms').thenSent(box.Call(c));
    inDays(7_300).whenTimePasses('3650d').whenTimePasses('3649d').thenSent().whenTimePasses('1d').thenSent(box.Call(c));
  });

  test.each(['soon', 'gate 5', '03.04.2031', '2031-04-03T10:00:00', '2031-02-30T10:00:00Z'])(
    'a date that is none, or that depends on the zone of the process, cancels the saga: %s',
    (at) => void given(reminding, { ...cartOf(), at }).thenCancelled('wait-invalid'),
  );

  test.each([1_800_000_000, new Date(1_800_000_000), 86_400_000])(
    'epoch seconds or a duration in the place of a date cancel the saga: %j',
    (date) =>
      void given(buying.waitUntil(() => date).step(box.Call, { ...call, mayStay: true }), cartOf()).thenCancelled(
        'wait-invalid',
      ),
  );

  test('a wait until 0 ends at once', () => {
    given(buying.waitUntil(() => 0).step(box.Call, { ...call, mayStay: true }), cartOf())
      .whenTimePasses('1ms')
      .thenSent(box.Call(c));
  });

  test.each(['2131-04-03', '2131-04-03T10:00Z', '2131-04-03T10:00:00.123456+02:00'])(
    'ISO 8601 text is a date: %s',
    (at) => void given(reminding, { ...cartOf(), at }).thenWaitsFor('wait'),
  );

  test('the first of two events or a deadline ends a wait', () => {
    const racing = (tolerated: boolean) =>
      given(
        buying
          .waitFor([box.Signed, box.Declined], { key: 'cartId', until: (_, __, { now }) => now + 60_000, tolerated })
          .step(box.Call, { ...call, when: (_, { Signed }) => !Signed, mayStay: true }),
        cartOf(),
      );
    racing(false).when(box.Signed(c)).thenConfirmed();
    racing(false).when(box.Declined(c)).thenSent(box.Call(c));
    racing(false).whenTimePasses('1m').thenCancelled('step-timed-out');
    racing(true).whenTimePasses('1m').thenSent(box.Call(c));
  });

  test('an early event ends the wait that the saga reaches, not one that it skips', () => {
    const waits = buying
      .wait('1s')
      .waitFor(box.Signed, { name: 'skipped', key: 'cartId', when: () => false })
      .waitFor(box.Signed, { name: 'first', key: 'cartId' })
      .waitFor(box.Signed, { name: 'second', key: 'cartId' });
    given(waits, cartOf(), box.Signed(c)).whenTimePasses('1s').thenWaitsFor('second');
  });

  const dunning = (atMost: number) =>
    buying.repeat(
      'dunning',
      (round) =>
        round
          .step(box.Charge, { ...charge, mayStay: true })
          .wait((_, __, { round }) => `${round}d`, { when: box.Declined }),
      { until: box.Charged, atMost },
    );

  test('a repeat goes on until its condition holds, and forgets the answer of the round before', () => {
    given(dunning(3), cartOf(), box.Declined(c))
      .whenTimePasses('1d')
      .thenSent(box.Charge(c))
      .when(box.Declined(c))
      .whenTimePasses('47h')
      .thenSent()
      .whenTimePasses('1h')
      .when(charged())
      .thenStatus('ended')
      .thenConfirmed();
    given(dunning(1), cartOf(), box.Declined(c)).whenTimePasses('1d').thenCancelled('dunning-exhausted');
  });

  test('a round with an empty list forgets the answers of the round before', () => {
    const draining = buying.repeat(
      'pages',
      (page) =>
        page.step(box.Hold, {
          ...held,
          each: (input, _, { round }) => (round === 1 ? input.seats : []),
          mayStay: true,
        }),
      { until: (_, { Held }) => Object.keys(Held).length === 0, atMost: 3 },
    );
    given(draining, cartOf('a'), box.Held(s('a'))).thenConfirmed();
  });

  test('the compensation of a round gets the answer of that round alone', () => {
    const refund = (receipt: string) => box.Refund({ ...c, receipt });
    const instalments = buying.repeat(
      'instalments',
      (round) =>
        round.step(box.Charge, charge).undo(box.Refund, {
          done: box.Refunded,
          data: (input, { Charged }) => ({ ...input, receipt: Charged?.receipt ?? 'unknown' }),
        }),
      { until: () => false, atMost: 5 },
    );
    given(instalments, cartOf(), charged('one'), charged('two'))
      .whenCancelled()
      .thenSent(refund('unknown'))
      .when(box.Refunded(c))
      .thenSent(refund('two'))
      .when(box.Refunded(c))
      .thenSent(refund('one'));
  });
});

const single = saga(box, 'single', { input: seat, id: 'seatId', confirmed: box.Done, cancelled: box.Failed })
  .step(box.Hold, held)
  .undo(box.Release, { done: box.Released });

test.each<[string, () => unknown]>([
  ['cannot wait alongside a list', () => holding.wait('1s', { alongside: true })],
  [
    'the option key cannot tell its answers apart',
    () => buying.step(box.Hold, { ...seats, ...held, key: 'cartId', mayStay: true }),
  ],
  ['needs atOnce from 1 to 100', () => buying.step(box.Hold, { ...seats, ...held, atOnce: 101, mayStay: true })],
  [
    'for a list and for a single step',
    () => holding.step(box.Hold, { ...held, name: 'again', data: () => s('a'), mayStay: true }),
  ],
  ['no child can cancel it: give it tolerated: true', () => holding.confirm().child(single, seats)],
  ['no check can cancel it', () => holding.confirm().cancelIf('late', () => true)],
  ['cannot wait for an async function', () => holding.cancelIf('late', (async () => false) as never)],
  ['can contain only steps', () => buying.branch('b', { when: () => true, then: (arm) => arm.confirm() })],
  ['adds steps to the saga that it gets', () => buying.branch('b', { when: () => true, then: () => holding })],
  ['needs atMost from 1 to 1000', () => buying.repeat('r', (round) => round, { until: () => true, atMost: Infinity })],
  [
    'must be of the same service',
    () => saga(contract('other'), 'p', { input: cart, id: 'cartId' }).child(single, seats),
  ],
])('a declaration is refused: %s', (message, declare) => expect(declare).toThrow(message));

describe('in a service', () => {
  let bed: SystemTestBed;
  beforeEach(() => void (bed = new SystemTestBed()));
  afterEach(() => bed.stop());

  const chairs = aggregate(box, 'chair', {
    id: 'seatId',
    initial: null,
    decide: { Hold: (data) => (data.seatId === 'gone' ? box.Gone(data) : box.Held(data)), Release: box.Released },
    evolve: {},
  });
  const desks = aggregate(box, 'desk', {
    id: 'cartId',
    initial: null,
    decide: { Charge: (data) => box.Declined(data), Refund: box.Refunded, Call: box.Called, Sign: box.Signed },
    evolve: {},
  });
  const serviceOf = (part: Saga) =>
    service(box, [
      chairs,
      desks,
      part,
      single,
      post('/signatures', box.Sign),
      post('/carts', part),
      get('/carts/{id}', part),
      post('/carts/{id}/cancel', part.cancel),
      post('/singles', single),
      post('/singles/{id}/cancel', single.cancel),
    ]);

  async function begin(part: Saga, input: object) {
    const declared = serviceOf(part);
    const replica = await bed.start(declared);
    const send = async (line: string, body?: object) => {
      const response = await bed.request(replica, line, { body });
      await bed.clock.sleep(3_000);
      return response;
    };
    await send('POST /carts', input);
    const end = async () => {
      const body = await ending(bed, replica, '/carts/c1');
      await expectLedgerToHold(bed, declared);
      expect([...bed.memory.of('box').store.timers.keys()]).toEqual([]);
      return body;
    };
    return { replica, send, end };
  }
  const counted = (name: string) => bed.happened('box').filter((each) => each === name).length;

  test('a list of 1,001 items is done and undone', async () => {
    const many = buying.step(box.Hold, { ...seats, ...held, atOnce: 100 }).undo(box.Release, { done: box.Released });
    const names = Array.from({ length: 1_000 }, (_, at) => `s${at}`);
    const { end } = await begin(many, cartOf(...names, 'gone'));
    expect(await end()).toMatchObject({ outcome: 'cancelled', reason: 'hold-rejected' });
    expect([counted('held'), counted('released')]).toEqual([1_000, 1_000]);
  }, 120_000);

  test('one event ends one round, even when the inbox has forgotten it', async () => {
    const signing = buying.repeat('twice', (round) => round.waitFor(box.Signed, { key: 'cartId' }), {
      until: () => false,
      atMost: 2,
      tolerated: true,
    });
    const { replica, send, end } = await begin(signing, cartOf());
    await send('POST /signatures', c);
    const envelope = bed.stored('box').find(({ type }) => type.includes('.signed.'))!;
    await replica.ports.store!.prune({ inbox: Infinity, answers: 0 });
    await replica.ports.log!.publish('tradewind.box', [{ key: envelope.partitionkey, envelope }]);
    await bed.clock.sleep(3_000);
    expect((await send('GET /carts/c1')).body.steps).toEqual(['signed~2']);
    await send('POST /signatures', c);
    expect(await end()).toMatchObject({ outcome: 'confirmed' });
  });

  test('a wait that would end after all dates cancels its saga, and operators can list the sagas', async () => {
    const { send, end } = await begin(
      buying.wait(() => '999999999d'),
      cartOf(),
    );
    expect((await send('GET /sagas/buying')).status).toBe(200);
    expect(await end()).toMatchObject({ reason: 'wait-invalid' });
  });

  const family = buying.child(single, { ...seats, atOnce: 2 }).waitFor(box.Signed, { key: 'cartId' });

  test('children are confirmed with their parent, and nobody else can cancel them meanwhile', async () => {
    const { send, end } = await begin(family, cartOf('a', 'b', 'c'));
    expect([counted('held'), counted('done')]).toEqual([3, 0]);
    expect((await send('POST /singles/a/cancel')).status).toBe(409);
    await send('POST /signatures', c);
    expect(await end()).toMatchObject({ outcome: 'confirmed' });
    expect([counted('done'), counted('released')]).toEqual([3, 0]);
  });

  test('children that follow each other do not wait for the polls of the timers', async () => {
    await begin(buying.child(single, seats), cartOf(...Array.from({ length: 20 }, (_, at) => `s${at}`)));
    expect(counted('done')).toBe(20);
  });

  test('a child that fails cancels its parent, which undoes the others', async () => {
    const { end } = await begin(family, cartOf('a', 'b', 'gone'));
    expect(await end()).toMatchObject({ reason: 'single-rejected', detail: 'item gone: hold-rejected: Gone' });
    expect([counted('released'), counted('failed'), counted('done')]).toEqual([2, 3, 0]);
  });

  test('an operator sees items and children, and cancels a parent but not its child', async () => {
    const slow = saga(box, 'slow', { input: seat, id: 'seatId' }).wait('1h');
    const tolerant = buying
      .step(box.Call, { ...call, when: () => false, mayStay: true })
      .child(slow, { ...seats, tolerated: true });
    const { send, end } = await begin(tolerant, cartOf('a'));
    expect((await send('GET /sagas/buying/c1')).body).toMatchObject({
      waits: [{ step: 'slow.0', item: 'a', for: 'child', saga: 'slow a' }],
      progress: [{ state: 'skipped' }, { state: 'waiting', items: { done: 0, all: 1 } }],
    });
    const cancel = async (name: string) => (await send(`POST /sagas/${name}/cancellations`, { dryRun: false })).body;
    expect(await cancel('slow')).toEqual({
      sagas: [],
      skipped: [{ id: 'a', why: expect.stringContaining('buying c1') }],
    });
    expect(await cancel('buying')).toMatchObject({ sagas: [{ id: 'c1' }] });
    expect(await end()).toMatchObject({ outcome: 'cancelled' });
  });

  const broken = (): never => {
    throw new Error('broken');
  };

  test('a child whose function throws keeps none of its siblings from being confirmed', async () => {
    const fragile = saga(box, 'fragile', { input: seat, id: 'seatId', confirmed: box.Done })
      .wait('1s', { when: () => false })
      .confirm()
      .wait('1s', { name: 'later', when: ({ seatId }) => seatId === 's0' && broken() });
    const names = Array.from({ length: 52 }, (_, at) => `s${at}`);
    await begin(buying.child(fragile, { ...seats, atOnce: 100 }), cartOf(...names));
    expect(counted('done')).toBe(51);
  });

  test('a child that cannot start does not keep the step alongside it from timing out', async () => {
    const fragile = saga(box, 'fragile', { input: ofCart, id: 'cartId' }).wait(broken);
    const both = buying.child(fragile).waitFor(box.Signed, { key: 'cartId', timeout: '1s', alongside: true });
    const { send } = await begin(both, cartOf());
    expect((await send('GET /carts/c1')).body).toMatchObject({ status: 'ended', reason: 'step-timed-out' });
  });

  test('a saga that has the id of a child already is left alone', async () => {
    const late = buying.waitFor(box.Signed, { key: 'cartId' }).child(single, seats);
    const { send, end } = await begin(late, cartOf('a'));
    await send('POST /singles', s('a'));
    await send('POST /signatures', c);
    expect(await end()).toMatchObject({ detail: 'item a: another saga has the id a' });
    expect([counted('done'), counted('released')]).toEqual([1, 0]);
  });

  test('after the confirmation a child ends by itself, and its parent learns how', async () => {
    const after = buying
      .wait('1ms')
      .confirm()
      .child(single, { ...seats, tolerated: true })
      .step(box.Call, { ...call, when: (_, answers) => answers.single.gone?.cancelledFor === 'hold-rejected' });
    const { end } = await begin(after, cartOf('a', 'gone'));
    expect(await end()).toMatchObject({ outcome: 'confirmed' });
    expect([counted('done'), counted('called')]).toEqual([1, 1]);
  });

  test('a condition that a release adds counts once no process would ignore it, and never for sagas in flight', async () => {
    const waiting = buying.waitFor(box.Signed, { key: 'cartId' });
    const [before, after] = [
      waiting.step(box.Call, { ...call, mayStay: true }),
      waiting.step(box.Call, { ...call, when: () => false, mayStay: true }),
    ];
    const { replica: old } = await begin(before, cartOf());
    const current = await bed.start(serviceOf(after));
    const run = (line: string, cartId: string) =>
      bed.request(current, line, { body: { cartId, ...(line.endsWith('carts') && { seats: [] }) } });
    await run('POST /carts', 'c2');
    await old.stop();
    await bed.clock.sleep(5_000);
    await run('POST /carts', 'c3');
    await expect(bed.start(serviceOf(before))).rejects.toThrow('call:when');
    for (const cartId of ['c1', 'c2', 'c3']) await run('POST /signatures', cartId);
    await expectLedgerToHold(bed, serviceOf(after));
    const called = bed.stored('box').filter(({ type }) => type.includes('.called.'));
    expect(called.map(({ subject }) => subject).sort()).toEqual(['desk-c1', 'desk-c2']);
  });
});
