import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import { aggregate, contract, id, invariant, on, post, service, system, z, type Part } from 'tradewind';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { accessOf } from '../services/access.ts';
import type { DeclaredService } from '../services/service.ts';
import { assembleSystem } from '../systems/system.ts';

const cents = z
  .number()
  .transform((euros) => Math.round(euros * 100))
  .pipe(z.int());
const order = z.object({ orderId: id, total: cents });
const orders = contract('orders', { commands: { Place: order }, events: { Placed: order } });
const perks = contract('perks', { commands: { Award: order }, events: { Awarded: order } });
const ofOrders = service(orders, [
  aggregate(orders, 'order', { id: 'orderId', initial: 0, decide: { Place: orders.Placed }, evolve: {} }),
  post('/orders', orders.Place),
]);
const perk = aggregate(perks, 'perk', { id: 'orderId', initial: 0, decide: { Award: perks.Awarded }, evolve: {} });
const withParts = (...parts: Part[]) => service(perks, [perk, ...parts]);

let bed: SystemTestBed;
let shop: Replica;
beforeEach(async () => void (shop = await (bed = new SystemTestBed()).start(ofOrders)));
afterEach(() => bed.stop());

async function place(orderId: string, total = 1): Promise<void> {
  await bed.request(shop, 'POST /orders', { body: { orderId, total } });
  await bed.clock.sleep(2_000);
}
const awarded = () => bed.stored('perks').flatMap(({ type, data }) => (type.includes('awarded') ? [data] : []));

test('each event has one effect, with its values converted once, also when the log is read again', async () => {
  const ran: unknown[] = [];
  const declared = withParts(
    on(orders.Placed).send(perks.Award, (placed) => (placed.total > 1_000 ? placed : undefined)),
    on(orders.Placed).run(({ total }) => void ran.push(total)),
  );
  const replicas = await Promise.all([bed.start(declared), bed.start(declared)]);
  await place('big', 12.5);
  await place('small');
  await Promise.all(replicas.map((each) => each.stop()));
  for (const { name } of declared.needs.groups) await shop.ports.log?.seek(name, 'tradewind.orders', 'beginning');
  await bed.start(declared);
  await expectLedgerToHold(bed, ofOrders, declared);
  expect([awarded(), ran]).toEqual([[{ orderId: 'big', total: 1_250 }], [1_250, 100]]);
  expect(JSON.stringify(bed.stored('perks'))).toContain('"outcome":"events"');
});

test.each([
  ['now', ['while-down']],
  ['beginning', ['before', 'while-down']],
] as const)('a reaction that is added with from: %s acts on %j', async (from, ids) => {
  const declared = withParts(on(orders.Placed, { from }).send(perks.Award));
  await place('before');
  await (await bed.start(declared)).stop();
  await place('while-down');
  await bed.clock.sleep(120_000);
  await shop.ports.log?.seek('perks.on.placed-award', 'tradewind.orders', 'beginning');
  await bed.start(declared);
  await bed.clock.sleep(2_000);
  expect(
    awarded()
      .map((data) => Object(data).orderId)
      .sort(),
  ).toEqual(ids);
});

describe('a changed declaration', () => {
  let ran: string[];
  beforeEach(() => void (ran = []));
  const copy = (from: 'now' | 'beginning', event: typeof orders.Placed | typeof perks.Awarded = orders.Placed) =>
    on(event, { name: 'copy', from }).run(({ orderId }) => void ran.push(orderId));
  async function runOnce(...parts: Part[]): Promise<void> {
    const replica = await bed.start(withParts(...parts));
    await bed.clock.sleep(2_000);
    await replica.stop();
    await bed.clock.sleep(120_000);
  }

  test("each start says that from: 'beginning' comes too late", async () => {
    await runOnce(copy('now'));
    await runOnce(copy('now'));
    expect(bed.warnings).toEqual([]);
    await runOnce(copy('beginning'));
    await runOnce(copy('beginning'));
    expect(bed.warnings).toEqual([1, 2].map(() => expect.stringContaining("but has run with 'now'")));
  });

  test.each([
    ['this release', () => runOnce(copy('beginning'))],
    ['a release that noted no start', () => shop.ports.log?.seek('perks.on.copy', 'tradewind.orders', 'end')],
  ])("from: 'now' after 'beginning' under %s loses no event of the time between", async (_, runFormer) => {
    await place('first');
    await runFormer();
    ran = [];
    await place('between');
    await bed.clock.sleep(120_000);
    await runOnce(copy('now'));
    await runOnce(copy('now'));
    expect([ran, bed.warnings]).toEqual([['between'], [expect.stringContaining("but has run with 'beginning'")]]);
  });

  test("with from: 'now', another event counts from its own first start", async () => {
    await runOnce(copy('now', perks.Awarded));
    await place('old');
    await bed.clock.sleep(120_000);
    await runOnce(copy('now'));
    await place('new');
    await runOnce(copy('now'));
    expect([ran, bed.warnings]).toEqual([['new'], [expect.stringContaining('is now for orders.Placed')]]);
  });

  test("with from: 'beginning', the start says that the position may be past the new event", async () => {
    await runOnce(copy('beginning', perks.Awarded));
    await runOnce(copy('beginning'));
    expect(bed.warnings).toEqual([expect.stringContaining('but has run for perks.Awarded')]);
  });
});

test('a function that fails is tried again with its key, and ends as a dead letter that can be redriven', async () => {
  const keys: string[] = [];
  let isBroken = true;
  const mail = on(orders.Placed, { name: 'mail' }).run(
    (placed, { key }) => {
      keys.push(key);
      if (isBroken) throw new Error('no mail today');
      return perks.Awarded(placed);
    },
    { retries: { attempts: 8 } },
  );
  const { tasks } = (await bed.start(withParts(mail))).ports;
  await place('o');
  await bed.clock.until(async () => (await tasks?.deadLetters('perks.on-mail', 9))?.length === 1, 120_000);
  isBroken = false;
  await tasks?.redrive('perks.on-mail');
  await bed.clock.sleep(2_000);
  expect([keys.length, new Set(keys).size, awarded().length]).toEqual([9, 1, 1]);
});

test("the options of run are a worker's", async () => {
  let wasAborted = false;
  const hang = (signal: AbortSignal) => bed.clock.sleep(60_000, signal).then(() => void (wasAborted = true));
  await bed.start(withParts(on(orders.Placed).run((_, { signal }) => hang(signal), { deadline: '1s' })));
  await place('o');
  expect(wasAborted).toBe(true);
});

test('the limits of run count by a field of the event', async () => {
  const began: string[] = [];
  const slow = ({ orderId }: { orderId: string }) => (began.push(orderId), bed.clock.sleep(20_000));
  await bed.start(withParts(on(orders.Placed).run(slow, { limits: { each: { by: 'orderId', atOnce: 1 } } })));
  for (const orderId of ['a', 'a', 'b']) await place(orderId);
  expect(began).toEqual(['a', 'b']);
});

test('an invariant does not judge an id whose reaction is under way, and does once that has ended', async () => {
  const isAwarded = invariant('each order is awarded', {
    from: [orders, perks],
    key: 'orderId',
    initial: 0,
    on: { Placed: (owed) => owed + 1, Awarded: (owed) => owed - 1 },
    holds: (owed) => owed === 0,
  });
  const judge = async (...services: DeclaredService[]) => {
    const whole = assembleSystem(system('tested', { services, invariants: [isAwarded] }), services);
    const { invariants } = await check(whole, memorySources(whole, bed.memory, bed.clock), { now: Infinity });
    return invariants.find(({ says }) => says === 'each order is awarded');
  };
  const declared = withParts(on(orders.Placed).run(() => bed.clock.sleep(5_000)));
  await bed.start(declared);
  await place('o');
  expect(await judge(ofOrders, declared)).toMatchObject({ holds: true, inFlight: 1 });
  await bed.clock.sleep(5_000);
  expect(await judge(ofOrders, declared)).toMatchObject({ holds: false, inFlight: 0 });
});

test('a service that only reacts gets the rights for that', () => {
  expect(accessOf(service(contract('mail'), [on(orders.Placed).run(() => undefined)]))).toMatchObject({
    log: { reads: ['tradewind.orders'], groups: ['mail.'] },
    tasks: { queues: 'mail.', publishes: ['tradewind.commands'], binds: ['tradewind.commands'] },
  });
});

test('two reactions with one name are refused', () => {
  expect(() => withParts(...[1, 2].map(() => on(orders.Placed).run(() => undefined)))).toThrow('twice');
});

/** The type checker runs these lines. */
export function typesOfReactions(): unknown[] {
  const mails = contract('mails', { commands: { Send: z.object({ to: z.string() }) } });
  const told = contract('told', { events: { Told: order } });
  return [
    service(told, [on(orders.Placed).run(async (placed) => told.Told(placed))]),
    // @ts-expect-error No part publishes Told.
    service(told, [on(orders.Placed).run(() => undefined)]),
    // @ts-expect-error The event does not fit the command.
    on(orders.Placed).send(mails.Send),
    // @ts-expect-error The total is no text.
    on(orders.Placed).send(mails.Send, ({ total }) => ({ to: total })),
  ];
}
