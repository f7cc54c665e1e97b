import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { DurableState } from '@tradewind/event-store/memory/durable.ts';
import { recoverSystem } from '@tradewind/upkeep/recovery/system/recover.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { aggregate, contract, get, id, personal, post, saga, service, system, z } from 'tradewind';
import { given } from 'tradewind/testing';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { assembleSystem } from '../systems/system.ts';
import { dinner, dinners, dinnersService } from './conformance/dinners.ts';

const ORDER = { orderId: 'o1', customerId: 'ada', restaurantId: 'luigi', couriers: ['cy', 'di', 'ed'] };
const NOT_ASKING = { status: 409, body: { code: 'saga-not-asking' } };
const UNKNOWN = { status: 404, body: { code: 'saga-unknown' } };

let bed: SystemTestBed;
let replica: Replica;

beforeEach(() => {
  bed = new SystemTestBed();
});
afterEach(() => bed.stop());

function send(user: string, line: string, body?: object, key?: string) {
  return bed.request(replica, line, { caller: `customer:${user}`, body, ...(key && { key }) });
}

describe('an order that a restaurant accepts and a courier takes', () => {
  const accept = (user = 'luigi', key?: string) => send(user, 'POST /dinners/o1/accept', { minutes: 20 }, key);
  const take = (user: string, key?: string) => send(user, 'POST /dinners/o1/take', undefined, key);

  beforeEach(async () => {
    replica = await bed.start(dinnersService);
    await send('ada', 'POST /dinners', ORDER);
    await bed.clock.sleep(1_000);
  });

  test('counts the first reply of the user who is asked, and publishes it', async () => {
    expect(await accept('mario')).toMatchObject(UNKNOWN);
    const first = await accept('luigi', 'k1');
    expect(first.status).toBe(202);
    expect(await accept('luigi', 'k1')).toEqual(first);
    expect(await accept()).toMatchObject(NOT_ASKING);
    expect(await send('luigi', 'POST /dinners/o1/decline')).toMatchObject(NOT_ASKING);
    expect((await take('cy')).status).toBe(202);
    expect(await ending(bed, replica, '/dinners/o1')).toMatchObject({ outcome: 'confirmed' });
    expect(bed.happened('dinners')).toEqual(['charged', 'accepted', 'offered', 'taken']);
    await expectLedgerToHold(bed, dinnersService);
  });

  test('is refunded after a refusal', async () => {
    await send('luigi', 'POST /dinners/o1/decline');
    expect(await ending(bed, replica, '/dinners/o1')).toMatchObject({ outcome: 'cancelled', reason: 'declined' });
    expect(bed.happened('dinners')).toEqual(['charged', 'declined', 'refunded']);
  });

  test('refuses a late reply, and tells only those who were asked that the saga exists', async () => {
    await bed.clock.sleep(302_000);
    expect(await ending(bed, replica, '/dinners/o1')).toMatchObject({ reason: 'step-timed-out' });
    expect(await accept()).toMatchObject(NOT_ASKING);
    expect(await accept('mario')).toMatchObject(UNKNOWN);
  });

  test('refuses a reply after the deadline even if no process has handled the timer', async () => {
    await replica.stop();
    await bed.clock.sleep(300_000);
    replica = await bed.start(dinnersService, {
      ports: ({ store }) => ({ store: store && { ...store, dueTimers: () => Promise.resolve([]) } }),
    });
    expect(await accept()).toMatchObject(NOT_ASKING);
  });

  test('counts one of two replies that race in two processes', async () => {
    const other = await bed.start(dinnersService);
    const declining = bed.request(other, 'POST /dinners/o1/decline', { caller: 'customer:luigi' });
    const statuses = (await Promise.all([accept(), declining])).map(({ status }) => status);
    expect(statuses.toSorted()).toEqual([202, 409]);
    const replies = bed.happened('dinners').filter((name) => name === 'accepted' || name === 'declined');
    expect(replies).toEqual([statuses[0] === 202 ? 'accepted' : 'declined']);
  });

  test('asks the couriers in turn, and no late reply ends the turn of the next', async () => {
    await accept();
    expect(await take('di')).toMatchObject(UNKNOWN);
    await bed.clock.sleep(32_000);
    expect(await take('cy')).toMatchObject(NOT_ASKING);
    expect((await send('di', 'GET /offers/o1')).body).toEqual({ orderId: 'o1', courierId: 'di' });
    expect(await send('di', 'DELETE /offers/o1')).toEqual({ status: 200, body: { orderId: 'o1' } });
    expect(await send('di', 'DELETE /offers/o1')).toMatchObject(NOT_ASKING);
    expect((await send('ed', 'POST /dinners/o1/take', { courierId: 'cy' })).status).toBe(403);
    expect((await take('ed')).status).toBe(202);
    expect(bed.stored('dinners').find(({ type }) => type.includes('.taken.'))?.data).toMatchObject({ courierId: 'ed' });
  });

  test('keeps a reply refused under its key if its user was asked only later', async () => {
    const pass = () => send('di', 'DELETE /offers/o1', undefined, 'k2');
    await accept();
    expect(await take('di', 'k1')).toMatchObject(UNKNOWN);
    expect(await pass()).toMatchObject(UNKNOWN);
    await bed.clock.sleep(32_000);
    expect(await take('di', 'k1')).toMatchObject(UNKNOWN);
    expect(await pass()).toMatchObject(UNKNOWN);
    expect((await take('di')).status).toBe(202);
  });

  test('lets an operator reply in the name of the user who is asked, and of no other', async () => {
    await accept();
    const takeFor = (courierId: string) => bed.request(replica, 'POST /dinners/o1/take', { body: { courierId } });
    expect(await takeFor('di')).toMatchObject(NOT_ASKING);
    expect((await takeFor('cy')).status).toBe(202);
  });

  test('answers a repeated reply after a restore has lost its answer', async () => {
    const first = await accept('luigi', 'k1');
    bed.loseResponses('dinners');
    expect(await accept('luigi', 'k1')).toEqual(first);
  });

  test('keeps whom it asks, and until when, through the loss of its database', async () => {
    await accept();
    await bed.clock.sleep(20_000);
    await replica.stop();
    bed.memory.of('dinners').store = new DurableState();
    const { clock, random } = bed;
    const runtime = { clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() };
    const ports = bed.memory.portsOf(dinnersService, runtime);
    const whole = assembleSystem(system('town', { services: [dinnersService] }), [dinnersService]);
    expect((await recoverSystem({ system: whole, runtime, portsOf: () => ports })).losses).toEqual([]);
    await ports.tasks?.close();
    replica = await bed.start(dinnersService);
    expect(bed.happened('dinners').toSorted()).toEqual(['accepted', 'charged', 'offered']);
    await bed.clock.sleep(12_000);
    expect(await take('cy')).toMatchObject(NOT_ASKING);
    expect((await take('di')).status).toBe(202);
    await expectLedgerToHold(bed, dinnersService);
  });

  test('can be cancelled by its customer until it is accepted', async () => {
    expect((await send('ada', 'POST /dinners/o1/cancel')).status).toBe(202);
    expect(await accept()).toMatchObject(NOT_ASKING);
  });

  test('refuses a cancellation once it is accepted, and is still refunded if no courier takes it', async () => {
    await accept();
    expect((await send('ada', 'POST /dinners/o1/cancel')).body).toMatchObject({ code: 'saga-not-cancellable' });
    expect(await ending(bed, replica, '/dinners/o1', 120_000)).toMatchObject({ reason: 'couriers-exhausted' });
    expect(bed.happened('dinners').at(-1)).toBe('refunded');
    await expectLedgerToHold(bed, dinnersService);
  });
});

const paper = z.object({ paperId: id, authorId: id, signers: z.array(z.object({ signerId: id })) });
const signature = z.object({ paperId: id, signerId: id, name: personal(z.string(), { subject: 'signerId' }) });
const stamp = z.object({ paperId: id, office: z.string() });
const desk = contract('desk', { commands: { Stamp: stamp }, events: { Signed: signature, Stamped: stamp } });
const begin = (name = 'signing') => saga(desk, name, { input: paper, id: 'paperId' });
const PAPER = { paperId: 'p1', authorId: 'ada', signers: ['bo', 'cy', 'di'].map((signerId) => ({ signerId })) };
const stamps = aggregate(desk, 'stamp', { id: 'paperId', initial: {}, decide: { Stamp: desk.Stamped }, evolve: {} });
const SIGN = { owner: 'signerId', takes: ['name'] } as const;
const sign = (user: string, key?: string) => send(user, 'POST /papers/p1/sign', { name: `Name of ${user}` }, key);

test('each item of a list has its own user and deadline, and a personal reply is sealed', async () => {
  const signing = begin()
    .waitForReply(desk.Signed, {
      each: ({ signers }) => signers,
      by: 'signerId',
      atOnce: 2,
      from: (_input, _answers, { item }) => item.signerId,
      timeout: '1m',
    })
    .cancelIf('misread', (_, { Signed }) => Signed['di']?.name !== 'Name of di');
  const routes = [post('/papers', signing), post('/papers/{paperId}/sign', signing.reply(desk.Signed), SIGN)];
  const declared = service(desk, [stamps, ...routes, get('/papers/{id}', signing)]);
  replica = await bed.start(declared);
  await bed.request(replica, 'POST /papers', { body: PAPER });
  expect(await sign('di')).toMatchObject(UNKNOWN);
  await bed.clock.sleep(50_000);
  expect([(await sign('cy')).status, (await sign('cy')).status, (await sign('bo')).status]).toEqual([202, 409, 202]);
  await bed.clock.sleep(50_000);
  expect((await sign('di')).status).toBe(202);
  expect(await ending(bed, replica, '/papers/p1')).toMatchObject({ outcome: 'confirmed' });
  expect(JSON.stringify(bed.stored('desk'))).not.toContain('Name of');
  await expectLedgerToHold(bed, declared);
});

test('a rule decides by the data of a child saga, and a reply that came too early stays refused under its key', async () => {
  const signing = begin().wait('5s').waitForReply(desk.Signed, {});
  const filing = begin('filing').child(signing);
  const reply = post('/papers/{paperId}/sign', signing.reply(desk.Signed), {
    ...SIGN,
    allow: (caller, _, { input }) => input.signers.some(({ signerId }) => signerId === caller.id),
  });
  replica = await bed.start(service(desk, [stamps, post('/papers', filing), reply, get('/papers/{id}', filing)]));
  await bed.request(replica, 'POST /papers', { body: PAPER });
  await bed.clock.sleep(2_000);
  expect(await sign('bo', 'k1')).toMatchObject(NOT_ASKING);
  await bed.clock.sleep(6_000);
  expect(await sign('bo', 'k1')).toMatchObject(NOT_ASKING);
  expect((await sign('eve')).status).toBe(403);
  expect((await sign('bo')).status).toBe(202);
  expect(await ending(bed, replica, '/papers/p1')).toMatchObject({ outcome: 'confirmed' });
});

test('a wait that began before its step got `from` takes no reply of a customer', async () => {
  const release = (signing: typeof open, guard: object) =>
    service(desk, [
      stamps,
      post('/papers', signing),
      post('/papers/{paperId}/sign', signing.reply(desk.Signed), { ...SIGN, ...guard }),
    ]);
  const open = begin().waitForReply(desk.Signed, {});
  replica = await bed.start(release(open, { allow: () => false }));
  await bed.request(replica, 'POST /papers', { body: PAPER });
  await replica.stop();
  replica = await bed.start(release(begin().waitForReply(desk.Signed, { from: () => 'bo' }), {}));
  expect(await sign('eve')).toMatchObject(UNKNOWN);
});

test.each([
  [() => post('/p/{paperId}', begin().waitForReply(desk.Signed, {}).reply(desk.Signed), SIGN), /whose data it reaches/],
  [() => post('/p/{paperId}', begin().wait('1s').reply(desk.Signed)), /no waitForReply/],
  [() => post('/p', begin().waitForReply(desk.Signed, {}).reply(desk.Signed)), /needs \{paperId\}/],
  [() => begin().waitForReply(dinners.Accepted, {}), /must be an event of desk/],
  [() => begin().wait('1s').confirm().waitForReply(desk.Signed, { timeout: '1m' }), /tolerated: true/],
  [() => begin('filing').child(begin().wait('1s').denyCancel()), /move denyCancel\(\) to filing/],
])('a declaration is refused: %#', (declare, message) => {
  expect(declare).toThrow(message);
});

describe('a waitFor with match', () => {
  const stamped = (office: string) => desk.Stamped({ paperId: 'p1', office });
  const from = (office: string) =>
    ({ key: 'paperId', name: office, match: (data: { office: string }) => data.office === office }) as const;

  test('ends only by its own event, which may have come early', () => {
    const signing = begin().waitFor(desk.Stamped, from('tax')).waitFor(desk.Stamped, from('mayor'));
    given(signing)
      .whenStarted(PAPER)
      .when(stamped('post'))
      .when(stamped('mayor'))
      .thenWaitsFor('tax')
      .when(stamped('tax'))
      .thenConfirmed();
  });

  test('leaves an event to the wait alongside it', () => {
    const signing = begin()
      .waitFor(desk.Stamped, from('tax'))
      .waitFor(desk.Stamped, { ...from('mayor'), alongside: true });
    given(signing).whenStarted(PAPER).when(stamped('mayor')).thenWaitsFor('tax');
  });

  test('is not ended by the late answer to the round before', () => {
    const signing = begin().repeat(
      'offices',
      (round) =>
        round.waitFor(desk.Stamped, {
          key: 'paperId',
          match: ({ office }, { signers }, _, { round }) => office === signers[round - 1]?.signerId,
          timeout: '6s',
          tolerated: true,
        }),
      { until: desk.Stamped, atMost: 3 },
    );
    const second = given(signing).whenStarted(PAPER).whenTimePasses('7s');
    second.when(stamped('bo')).thenWaitsFor('stamped').when(stamped('cy')).thenConfirmed();
  });
});

test('`given` plays replies', () => {
  const about = { orderId: 'o1' };
  const accepted = given(dinner)
    .whenStarted(ORDER)
    .when(dinners.Charged(about))
    .thenAsks('luigi')
    .whenReplied(dinners.Accepted({ ...about, minutes: 5 }))
    .thenPublished(dinners.Accepted({ ...about, minutes: 5 }), dinners.Offered({ ...about, courierId: 'cy' }));
  const second = accepted.whenCancelled().whenTimePasses('30s').thenAsks('di');
  const taken = dinners.Taken({ ...about, courierId: 'di' });
  second.whenReplied(taken, { from: 'di' }).thenConfirmed();
  expect(() => second.whenReplied(taken, { from: 'cy' })).toThrow('does not wait for this reply');
});

test('`asked` may not copy a personal value into a field without a mark', () => {
  const about = z.object({ orderId: id });
  const desk = contract('desk', { events: { Offered: about.extend({ note: z.string() }), Taken: about } });
  const input = about.extend({ customerId: id, address: personal(z.string(), { subject: 'customerId' }) });
  const order = saga(desk, 'order', { input, id: 'orderId' }).waitForReply(desk.Taken, {
    from: () => 'cy',
    asked: ({ orderId, address }) => desk.Offered({ orderId, note: `to ${address}` }),
    timeout: '1m',
  });
  expect(() => given(order, { orderId: 'o1', customerId: 'ada', address: 'Elm Street 3' }).thenAsks('cy')).toThrow(
    'note of desk.Offered has a personal value',
  );
});
