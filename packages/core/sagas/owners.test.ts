import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import {
  aggregate,
  contract,
  get,
  id,
  on,
  personal,
  post,
  Refusal,
  renamed,
  saga,
  schedule,
  service,
  system,
  worker,
  z,
} from 'tradewind';
import { bindToNamedOwner, checkSameOwner } from '../commands/owner.ts';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import { assembleSystem } from '../systems/system.ts';

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

describe("a customer's saga", () => {
  const amount = z.object({ accountId: id, cents: z.int() });
  const owned = amount.extend({ customerId: id });
  const bank = contract('bank', {
    commands: { Open: owned, Take: owned, Move: amount },
    events: { Opened: owned, Taken: amount },
  });
  const orders = contract('orders', {});
  const account = aggregate(bank, 'account', {
    id: 'accountId',
    initial: { customerId: '' },
    decide: { Open: bank.Opened, Take: bank.Taken, Move: bank.Taken },
    evolve: { Opened: (_, { customerId }) => ({ customerId }) },
  });
  const OWN = { owner: 'customerId', takes: 'all' } as const;
  const TAKEN = { done: bank.Taken, mayStay: true };
  const input = owned.extend({ orderId: id });
  const begin = saga(orders, 'order', { input, id: 'orderId' });
  const payment = saga(bank, 'payment', { input, id: 'orderId' });
  const child = saga(orders, 'payment', { input, id: 'orderId' }).step(bank.Take, TAKEN);
  const bankWith = (guard: object) => service(bank, [account, post('/accounts', bank.Open, guard as never)]);
  const guarded = bankWith({ ...OWN, shows: 'all' });
  const ordersWith = (ordering: unknown) =>
    service(orders, [post('/orders', ordering as typeof begin, OWN), get('/orders/{id}', ordering as typeof begin)]);
  const afterOpening = begin.startOn(bank.Opened, (data) => ({ ...data, orderId: data.accountId, accountId: 'a1' }));
  const withChild = begin.child(child, { data: ({ orderId: _, ...data }) => data });

  test.each<[string, unknown, string, string]>([
    ['reaches her own account', begin.step(bank.Take, TAKEN), 'customer:ada', 'confirmed'],
    ["is kept from another's", begin.step(bank.Take, TAKEN), 'customer:eve', 'cancelled'],
    ['binds its child', withChild, 'customer:eve', 'cancelled'],
    [
      'binds a step that names the field',
      begin.step(bank.Move, { ...TAKEN, owner: 'customerId' }),
      'customer:eve',
      'cancelled',
    ],
    [
      'binds an item that names another customer',
      begin.step(bank.Take, { ...TAKEN, each: (data) => [{ ...data, customerId: 'ada' }] }),
      'customer:eve',
      'cancelled',
    ],
    [
      'may name another customer by its own function',
      begin.step(bank.Take, { ...TAKEN, data: (data) => ({ ...data, customerId: 'ada' }) }),
      'customer:eve',
      'confirmed',
    ],
    ['may share a step', begin.step(bank.Take, { ...TAKEN, shared: true }), 'customer:eve', 'confirmed'],
    ['does not bind an operator', begin.step(bank.Take, TAKEN), 'operator:olga', 'confirmed'],
  ])('%s', async (...[, ordering, caller, outcome]) => {
    const declared = ordersWith(ordering);
    const [atBank, atOrders] = [await bed.start(guarded), await bed.start(declared)];
    await bed.request(atBank, 'POST /accounts', { body: { accountId: 'a1', customerId: 'ada', cents: 9 } });
    const customerId = caller === 'customer:ada' ? 'ada' : 'eve';
    const body = { orderId: 'o1', accountId: 'a1', customerId, cents: 9 };
    expect((await bed.request(atOrders, 'POST /orders', { body, caller })).status).toBe(202);
    expect(await ending(bed, atOrders, '/orders/o1')).toMatchObject({ outcome });
    expect(bed.happened('bank').includes('taken')).toBe(outcome === 'confirmed');
    await expectLedgerToHold(bed, guarded, declared);
  });

  test.each([
    ['ada', 'confirmed'],
    ['eve', 'cancelled'],
  ])('that an event of %s starts is %s, if its step names the owner', async (customerId, outcome) => {
    const following = afterOpening.step(bank.Take, { ...TAKEN, owner: 'customerId' });
    const declared = service(orders, [get('/orders/{id}', following)]);
    const [atBank, atOrders] = [await bed.start(guarded), await bed.start(declared)];
    await bed.request(atBank, 'POST /accounts', { body: { accountId: 'a1', customerId: 'ada', cents: 9 } });
    await bed.request(atBank, 'POST /accounts', { body: { accountId: 'a2', customerId, cents: 9 } });
    expect(await ending(bed, atOrders, '/orders/a2')).toMatchObject({ outcome });
    await expectLedgerToHold(bed, guarded, declared);
  });

  test.each([
    ['ada', { owner: 'customerId' }, true],
    ['eve', { owner: 'customerId' }, false],
    ['eve', { shared: true }, true],
  ])("a reaction to an event of %s with %j reaches ada's account: %s", async (customerId, options, reaches) => {
    const toTake = (data: z.output<typeof owned>) => (data.cents === 1 ? { ...data, accountId: 'a1' } : undefined);
    const declared = service(orders, [on(bank.Opened, options).send(bank.Take, toTake)]);
    const atBank = await bed.start(guarded);
    await bed.start(declared);
    await bed.request(atBank, 'POST /accounts', { body: { accountId: 'a1', customerId: 'ada', cents: 9 } });
    await bed.request(atBank, 'POST /accounts', { body: { accountId: 'a2', customerId, cents: 1 } });
    await expectLedgerToHold(bed, guarded, declared);
    expect(bed.happened('bank').includes('taken')).toBe(reaches);
  });

  const toMove = ({ accountId, cents }: z.output<typeof owned>) => ({ accountId, cents });
  const daily = { every: 'day', missed: 'all', startOn: bank.Opened, key: 'accountId', atStart: true } as const;
  const readOnly = service(bank, [account, get('/accounts/{id}', account, { owner: 'customerId', shows: 'all' })]);

  test.each<[string, typeof guarded, unknown]>([
    ['a reaction to an account that customers only read', readOnly, on(bank.Opened).send(bank.Take)],
    ['a reaction whose command names no customer', guarded, on(bank.Opened).send(bank.Move, toMove)],
    ['a step after an event whose command names no customer', guarded, afterOpening.step(bank.Move, TAKEN)],
    ['a schedule that an event starts', guarded, schedule('fee', { ...daily, send: bank.Take })],
  ])('%s must say whose account it may reach', (_, atBank, sender) => {
    const services = [atBank, service(orders, [sender] as never)];
    expect(() => assembleSystem(system('shop', { services }), services)).toThrow(
      "to any account: give it owner: 'customerId'",
    );
  });

  const fromEve = (data: z.output<typeof owned>) => ({ ...data, accountId: 'a1' });

  test.each<[string, unknown]>([
    [
      'a schedule',
      schedule('fee', { ...daily, send: bank.Take, owner: 'customerId', data: (_, data) => fromEve(data) }),
    ],
    [
      'an item that names ada',
      begin
        .startOn(bank.Opened, (data) => ({ ...fromEve(data), orderId: data.accountId }), { from: 'now' })
        .step(bank.Take, { ...TAKEN, owner: 'customerId', each: (data) => [{ ...data, customerId: 'ada' }] }),
    ],
  ])("%s does not reach ada's account for an event of eve", async (_, sender) => {
    const atBank = await bed.start(guarded);
    await bed.request(atBank, 'POST /accounts', { body: { accountId: 'a1', customerId: 'ada', cents: 9 } });
    await bed.clock.sleep(120_000);
    const declared = service(orders, [sender] as never);
    await bed.start(declared);
    await bed.request(atBank, 'POST /accounts', { body: { accountId: 'a2', customerId: 'eve', cents: 1 } });
    await bed.clock.sleep(10_000);
    await expectLedgerToHold(bed, guarded, declared);
    expect(JSON.stringify(bed.stored('bank'))).toContain('aggregate-unknown');
    expect(
      bed
        .stored('bank')
        .filter(({ type, data }) => type.includes('.taken.') && JSON.stringify(data).includes('"cents":1')),
    ).toEqual([]);
  });

  test('a command that leaves its owner out reaches no account that has one', () => {
    const { ownerfield: field = '', ownerid = 'absent' } = { ...bindToNamedOwner({ owner: 'customerId' }, {}) };
    expect(() => checkSameOwner({ field, id: ownerid }, 'account', { customerId: 'ada' })).toThrow('no such account');
  });

  test('is refused if an event starts it without a function that makes its input', () => {
    expect(() => begin.startOn(bank.Opened, undefined as never)).toThrow('startOn of the saga order needs an event');
  });

  test('a reaction is refused unless it says whose account it may reach', () => {
    const services = [guarded, service(orders, [on(bank.Opened).send(bank.Take)])];
    expect(() => assembleSystem(system('shop', { services }), services)).toThrow(
      /the reaction opened-take sends bank.Take to any account: give it owner: 'customerId'/,
    );
    expect(() => on(bank.Opened, { owner: 'customerId' }).send(bank.Move)).toThrow('not a field of bank.Move');
    expect(() => on(bank.Opened, { owner: 'customerId' }).run(() => undefined)).toThrow('would guard nothing');
  });

  test("stays kept from another's account after a release has renamed the owner's field", async () => {
    const holder = amount.extend({ holderId: id });
    const later = contract('bank', {
      commands: { Open: holder, Take: holder },
      events: { Opened: holder, Taken: amount },
    });
    const held = aggregate(later, 'account', {
      id: 'accountId',
      initial: { holderId: '' },
      decide: { Open: later.Opened, Take: later.Taken },
      evolve: { Opened: (_, { holderId }) => ({ holderId }) },
    });
    const ofBank = service(later, [held, post('/accounts', later.Open)]);
    const atBank = await bed.start(ofBank);
    await bed.request(atBank, 'POST /accounts', { body: { accountId: 'a1', holderId: 'ada', cents: 9 } });
    const before = await bed.start(ordersWith(begin.wait('1m').step(bank.Take, TAKEN)));
    await bed.request(before, 'POST /orders', {
      body: { orderId: 'o1', accountId: 'a1', cents: 9 },
      caller: 'customer:eve',
    });
    await before.stop();
    const renamedInput = renamed(holder.extend({ orderId: id }), { holderId: 'customerId' });
    const ordering = saga(orders, 'order', { input: renamedInput, id: 'orderId' })
      .wait('1m')
      .step(later.Take, { done: later.Taken, mayStay: true });
    const after = service(orders, [get('/orders/{id}', ordering)]);
    const atOrders = await bed.start(after);
    await bed.clock.sleep(60_000);
    expect(await ending(bed, atOrders, '/orders/o1')).toMatchObject({
      detail: expect.stringMatching(/^aggregate-unknown.*holderId/),
    });
    await expectLedgerToHold(bed, ofBank, after);
  });

  test('is not kept from an aggregate that only notes its last customer', async () => {
    const decide = { Open: bank.Opened, Take: bank.Taken, Move: bank.Taken };
    const stock = aggregate(bank, 'stock', {
      id: 'accountId',
      initial: {},
      decide,
      evolve: { Opened: (_, data) => data },
    });
    const [shared, declared] = [
      service(bank, [stock, post('/accounts', bank.Open)]),
      ordersWith(begin.step(bank.Take, TAKEN)),
    ];
    const [atBank, atOrders] = [await bed.start(shared), await bed.start(declared)];
    await bed.request(atBank, 'POST /accounts', { body: { accountId: 'a1', customerId: 'ada', cents: 9 } });
    await bed.request(atOrders, 'POST /orders', {
      body: { orderId: 'o1', accountId: 'a1', cents: 9 },
      caller: 'customer:eve',
    });
    expect(await ending(bed, atOrders, '/orders/o1')).toMatchObject({ outcome: 'confirmed' });
    await expectLedgerToHold(bed, shared, declared);
  });

  test('is refused if only a read says that the aggregate has an owner', () => {
    const decide = { Open: bank.Opened, Take: bank.Taken, Move: bank.Taken };
    const card = aggregate(bank, 'card', { id: 'accountId', initial: { holderId: '' }, decide, evolve: {} });
    const atBank = service(bank, [card, get('/cards/{id}', card, { owner: 'holderId', shows: 'all' })]);
    const services = [atBank, ordersWith(begin.step(bank.Take, TAKEN))];
    expect(() => assembleSystem(system('shop', { services }), services)).toThrow("owner: 'holderId'");
  });

  test("is kept from another's account in a commit that it shares with it", async () => {
    const paying = payment.step(bank.Take, TAKEN);
    const routes = [post('/payments', paying, OWN), get('/payments/{id}', paying)];
    const declared = service(bank, [account, post('/accounts', bank.Open, { ...OWN, shows: 'all' }), ...routes]);
    const pod = await bed.start(declared);
    await bed.request(pod, 'POST /accounts', { body: { accountId: 'a1', customerId: 'ada', cents: 9 } });
    await bed.request(pod, 'POST /payments', {
      body: { orderId: 'o1', accountId: 'a1', cents: 9 },
      caller: 'customer:eve',
    });
    expect(await ending(bed, pod, '/payments/o1')).toMatchObject({
      detail: expect.stringMatching(/^aggregate-unknown/),
    });
    await expectLedgerToHold(bed, declared);
  });

  test.each([
    [
      'its command does not name the owner',
      guarded,
      begin.step(bank.Move, TAKEN),
      /\/orders .* step move .* owner: 'customerId'.* shared: true/,
    ],
    [
      'no route says that the aggregate has an owner',
      bankWith({}),
      withChild,
      /step take sends bank.Take to any account/,
    ],
    [
      'its owner is misspelt',
      guarded,
      begin.step(bank.Move, { ...TAKEN, owner: 'customerID' }),
      /not a field of a account/,
    ],
    [
      'an event starts it too',
      guarded,
      afterOpening.step(bank.Take, TAKEN),
      /order starts on an event or a schedule, and the step take/,
    ],
  ])('is refused if %s', (...[, atBank, ordering, message]) => {
    const services = [atBank, ordersWith(ordering)];
    expect(() => assembleSystem(system('shop', { services }), services)).toThrow(message);
  });
});

describe('the detail of a cancellation', () => {
  const marked = personal(z.string(), { subject: 'claimId' });
  const claim = z.object({ claimId: id, name: marked });
  const claims = contract('claims', {
    commands: { Assess: claim },
    events: { Granted: claim, Denied: claim.extend({ reason: marked }) },
  });
  const deny = (data: z.output<typeof claim>) => claims.Denied({ ...data, reason: 'she has asthma' });
  const refuse = ({ name }: z.output<typeof claim>): never => {
    throw new Refusal('unknown', `Nobody is called ${name}.`);
  };
  const STEP = { done: claims.Granted, rejected: claims.Denied, mayStay: true };
  const begin = saga(claims, 'claim', { input: claim, id: 'claimId' });
  const quote = ({ reason }: { reason: string }) => `because ${reason.toUpperCase()}`;
  const cancelling = begin
    .step(claims.Assess, { ...STEP, done: claims.Denied, rejected: claims.Granted })
    .wait('1m')
    .cancelOn(claims.Denied, (data) => ({ id: data.claimId, reason: 'denied', detail: quote(data) }));

  test.each([
    ['by default', deny, begin.step(claims.Assess, STEP), /^Denied$/],
    ['by a function', deny, begin.step(claims.Assess, { ...STEP, detail: quote }), /^because /],
    ['by cancelOn', deny, cancelling, /^because /],
    ['from a refusal', refuse, begin.step(claims.Assess, STEP), /^unknown: Nobody is called \[hidden\]\.$/],
  ])('has no personal value %s', async (...[, Assess, claiming, detail]) => {
    const assessment = aggregate(claims, 'assessment', { id: 'claimId', initial: {}, decide: { Assess }, evolve: {} });
    const routes = [post('/claims', claiming as typeof begin), get('/claims/{id}', claiming as typeof begin)];
    const declared = service(claims, [assessment, ...routes] as never);
    const pod = await bed.start(declared);
    await bed.request(pod, 'POST /claims', { body: { claimId: 'c1', name: 'Ada Lovelace' } });
    expect(await ending(bed, pod, '/claims/c1')).toMatchObject({ detail: expect.stringMatching(detail) });
    expect(JSON.stringify(bed.stored('claims'))).not.toMatch(/asthma|Lovelace/i);
    await expectLedgerToHold(bed, declared);
  });
});

describe("a reaction's copy of a personal value", () => {
  const guest = z.object({ guestId: id, name: personal(z.string(), { subject: 'guestId' }) });
  const desk = contract('desk', {
    commands: { Register: guest, Greet: z.object({ guestId: id, name: z.string() }) },
    events: { Registered: guest },
  });

  test('is refused at the start if the field has the same name, and no mark', () => {
    expect(() => on(desk.Registered).send(desk.Greet)).toThrow('name is personal in desk.Registered');
  });

  test('is parked, and not sent, if it goes into another field without a mark', async () => {
    const office = contract('post', { commands: { Mail: z.object({ to: z.string() }) } });
    const only = contract('desk', { commands: { Register: guest }, events: { Registered: guest } });
    const mailed: string[] = [];
    const person = aggregate(only, 'guest', {
      id: 'guestId',
      initial: {},
      decide: { Register: only.Registered },
      evolve: {},
    });
    const mailing = on(only.Registered).send(office.Mail, ({ name }) => ({ to: name }));
    await bed.start(service(office, [worker(office.Mail, { run: ({ to }) => void mailed.push(to) })]));
    const pod = await bed.start(service(only, [person, mailing, post('/guests', only.Register)]));
    await bed.request(pod, 'POST /guests', { body: { guestId: 'g1', name: 'Ada Lovelace' } });
    await bed.clock.sleep(60_000);
    expect(mailed).toEqual([]);
    expect(bed.logged.join()).toContain('to of post.Mail has a personal value of desk.Registered');
  });
});
