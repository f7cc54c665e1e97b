import { afterEach, describe, expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { SharedCommits } from '@tradewind/core/commands/runtime/shared-commits/shared-commits.ts';
import { post } from '@tradewind/core/routes/post.ts';
import { saga, type Saga } from '@tradewind/core/sagas/saga.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import { service, type DeclaredService } from '@tradewind/core/services/service.ts';
import { assembleSystem, system, type System } from '@tradewind/core/systems/system.ts';
import { tables } from '@tradewind/core/tables/tables.ts';
import { worker } from '@tradewind/core/workers/worker.ts';
import { readCheckpoint, writeCheckpoint } from '@tradewind/event-store/continuity/checkpoint.ts';
import { endRecovery, findMismatch } from '@tradewind/event-store/continuity/recovery.ts';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import { DurableState } from '@tradewind/event-store/memory/durable.ts';
import { logErrors, type Log } from '@tradewind/log/port.ts';
import { contract } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { personal } from '@tradewind/messages/personal.ts';
import { simulatedProvider } from '@tradewind/payments/simulated-provider/port.ts';
import { recoverDatabases } from '@tradewind/upkeep/recovery/databases.ts';
import type { RecoveryOptions } from '@tradewind/upkeep/recovery/options.ts';
import type { RecoveryReport } from '@tradewind/upkeep/recovery/report.ts';
import { readQueue } from '@tradewind/upkeep/recovery/sagas/waiting-commands.ts';
import { formatReport, needsPerson } from '@tradewind/upkeep/recovery/system/format.ts';
import { recoverSystem } from '@tradewind/upkeep/recovery/system/recover.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { shop } from '../../services/shop/loaded.ts';
import { withCopies } from '../harness/receipts.ts';
import { ShopTestBed } from '../harness/shop-test-bed.ts';

const CRASH = new Error('the recovery has crashed');

/** A system whose databases can be backed up, restored and recovered. */
class RestoreTestBed extends ShopTestBed {
  /** The log refuses each event for which this returns true, and all later events of the same call. */
  withholds: (event: Envelope) => boolean = () => false;
  /** Services that `open` leaves out. */
  down: string[] = [];
  settings: Record<string, unknown> = {};
  readonly #system: System;
  readonly #opened: ServicePorts[] = [];

  constructor(declared: System) {
    super(declared);
    this.#system = declared;
  }

  override async start(...[declared, options]: Parameters<ShopTestBed['start']>) {
    const sharedCommits = declared.name === 'orders' ? new SharedCommits(this.clock, {}, 'service') : undefined;
    const ports = (real: ServicePorts) => ({
      ...options?.ports?.(real),
      sharedCommits,
      log: real.log && this.#withholding(real.log),
    });
    const replica = await super.start(declared, { settings: this.settings, ports });
    if (this.down.includes(declared.name)) await replica.stop();
    return replica;
  }

  /** Backs up the stores of these services. @returns a function that stops all services, and restores the backups. */
  save(...names: string[]): () => Promise<void> {
    const saved = names.map((name) => [name, copy(this.memory.of(name).store)] as const);
    return async () => {
      await this.stop();
      for (const [name, store] of saved) this.memory.of(name).store = store;
      this.withholds = () => false;
    };
  }

  portsOf(declared: DeclaredService): ServicePorts {
    const ports = this.memory.portsOf(declared, { ...this.runtime, metrics: new Registry() });
    this.#opened.push(ports);
    return ports;
  }

  override async stop(): Promise<void> {
    await super.stop();
    for (const { tasks } of this.#opened.splice(0)) await tasks?.close();
  }

  get runtime() {
    return { clock: this.clock, random: this.random, logger: pino({ level: 'silent' }) };
  }

  options(more: Partial<RecoveryOptions> = {}): RecoveryOptions {
    const portsOf = (declared: DeclaredService) => this.portsOf(declared);
    return { system: this.#system, runtime: this.runtime, portsOf, ...more };
  }

  /** Runs a recovery, unblocks each service unless its database is `held` for lost events, and starts all services. */
  async recover(more: Partial<RecoveryOptions> = {}): Promise<RecoveryReport> {
    const report = await recoverDatabases(this.options(more));
    for (const { service: name, state } of report.databases) if (state !== 'held') await endRecovery(this.#pair(name));
    this.down = [];
    await this.open();
    return report;
  }

  /** Unblocks a service whose database disagrees with the log, to imitate a release that has no restore check. */
  ignoreMismatch(name: string): Promise<void> {
    return endRecovery(this.#pair(name));
  }

  async isRefused(name: string): Promise<boolean> {
    return (await findMismatch(this.#pair(name))) !== undefined;
  }

  /** Runs a recovery that dies after this many writes to the stores. @returns whether it crashed. */
  async crashAfter(writes: number): Promise<boolean> {
    let left = writes;
    const dying =
      <Args extends unknown[], Result>(write: (...args: Args) => Promise<Result>) =>
      (...args: Args) =>
        (left -= 1) < 0
          ? Promise.reject(Object.assign(logErrors.error('log-unavailable'), { cause: CRASH }))
          : write(...args);
    const portsOf = (declared: DeclaredService): ServicePorts => {
      const { store, ...ports } = this.portsOf(declared);
      return { ...ports, store: store && { ...store, append: dying(store.append), takeBack: dying(store.takeBack) } };
    };
    const ended = await recoverDatabases(this.options({ portsOf })).catch((error: Error) => error);
    if (ended instanceof Error && ended.cause !== CRASH) throw ended;
    return left < 0;
  }

  #pair(name: string) {
    const declared = this.#system.services.find((each) => each.name === name);
    const { store, log } = declared ? this.portsOf(declared) : {};
    if (!store || !log) throw new Error(`${name} has no store`);
    return { store, log, service: name };
  }

  #withholding(log: Log): Log {
    const publish: Log['publish'] = async (topic, messages, options) => {
      const at = messages.findIndex(({ envelope }) => this.withholds(envelope));
      if (at < 0) return log.publish(topic, messages, options);
      if (at > 0) await log.publish(topic, messages.slice(0, at), options);
      throw logErrors.error('log-unavailable');
    };
    return { ...log, publish };
  }
}

function copy(store: DurableState): DurableState {
  const saved = Object.assign(new DurableState(), { position: store.position, relayPosition: store.relayPosition });
  saved.pinnedPartitions = store.pinnedPartitions;
  saved.events.push(...store.events);
  for (const [name, events] of store.streams) saved.streams.set(name, [...events]);
  const fill = <Key, Value>(into: Map<Key, Value>, from: Map<Key, Value>) =>
    from.forEach((value, key) => into.set(key, value));
  for (const table of ['inbox', 'responses', 'timers', 'levels', 'snapshots'] as const)
    fill<string, unknown>(saved[table], store[table]);
  for (const lane of ['log', 'tasks'] as const) fill<number, unknown>(saved.outbox[lane], store.outbox[lane]);
  return saved;
}

const of = (name: string) => (event: Envelope) => event.source.endsWith(`/${name}`);
const is = (word: string) => (event: Envelope) => event.type.split('.').at(-2) === word;
const byId = (events: Envelope[]) => Object.fromEntries(events.map((event) => [event.id, event]));
const losses = (report: RecoveryReport) => report.losses.map(({ kind, subject }) => `${kind} ${subject}`).sort();
const repairs = (report: RecoveryReport) =>
  report.sagas.map(({ action, id, steps }) => [action, id, ...steps].join(' '));

/** Serialises data without its ciphertexts, which differ in each place where the same sealed value is stored. */
const withoutCiphertexts = (data: unknown) => JSON.stringify(data).replaceAll(/"\$sealed":"[^"]*"/g, '');

let bed: RestoreTestBed;
afterEach(() => bed.stop());

describe('the shop', () => {
  const STORES = ['orders', 'customers', 'inventory', 'payments', 'notifications'];
  const read = async (route: string) => (await bed.call(`GET ${route}`)).body;
  const product = (id: string) => bed.memory.of('inventory').store.levels.get(`product-${id}`);

  /**
   * Opens the shop, and places a first order. After that, a new order's saga starts in the same commit as the order.
   */
  async function open(): Promise<void> {
    bed = await new RestoreTestBed(shop).open();
    await bed.fill();
    await bed.place('first', { tea: 2 });
    await bed.clock.until(() => bed.stored('orders').some(is('ended')));
    await bed.clock.sleep(100);
  }

  test('all databases get their events and levels back as they were, and a dry run says so beforehand', async () => {
    await open();
    const putBack = bed.save(...STORES);
    await bed.place('rest', { tea: 8 });
    await bed.place('declined', { mug: 1 }, 'card-declined');
    const receive = () => bed.call('POST /products/mug/stock', { quantity: 5 }, { key: 'delivery' });
    await receive();
    await bed.call('PATCH /products/mug', { name: 'Cup' });
    await bed.call('POST /products/mug/write-offs', { quantity: 3 });
    await bed.call('POST /orders/first/refunds', { restock: false });
    expect(await bed.settle()).toEqual({});
    const state = () => [...STORES.map((name) => byId(bed.stored(name))), product('tea'), product('mug')];
    const whole = state();
    await putBack();

    const behind = state();
    const foreseen = await recoverDatabases(bed.options({ dryRun: true }));
    expect(state()).toEqual(behind);
    const report = await bed.recover();
    expect(state()).toEqual(whole);
    expect(report).toMatchObject({ needed: true, sagas: [], losses: [], rebuilt: [] });
    // Each recovered outcome puts its notification into the outbox again, where only a real recovery finds it answered.
    const databases = report.databases.map((each) => ({ ...each, state: 'behind', droppedCommands: 0 }));
    expect(foreseen).toEqual({ ...report, dryRun: true, databases });

    expect((await receive()).body.code).toBe('request-already-done');
    await bed.place('eleventh', { tea: 1 });
    expect(await bed.settle()).toEqual({});
    expect(await read('/orders/eleventh')).toMatchObject({ status: 'cancelled', reason: 'stock-rejected' });
    expect(await recoverDatabases(bed.options({ dryRun: true }))).toMatchObject({ needed: false, losses: [] });
  });

  test.each([
    ['has reserved credit', ['inventory'], ['release-stock', 'release-credit'], 'reserved'],
    ['has paid', [], ['refund-payment', 'release-stock', 'release-credit'], 'taken'],
  ])(
    'an order that never reached the log and %s is cancelled, also what waits in a queue',
    async (_, down, steps, last) => {
      await open();
      await bed.stop();
      bed.down = down;
      await bed.open();
      await bed.call('POST /orders', { orderId: 'warm', customerId: 'nobody', paymentMethod: 'card-ok', lines: LINES });
      await bed.clock.until(() => bed.stored('orders').some(is('cancelled')));
      await bed.clock.sleep(100);
      const putBack = bed.save('orders');
      bed.withholds = (event) => of('orders')(event) || is('taken')(event);
      const place = () =>
        bed.call('POST /orders', { orderId: 'lost', customerId: 'ada', paymentMethod: 'card-ok', lines: LINES });
      expect((await place()).status).toBe(202);
      const happened = () => [...bed.stored('customers'), ...bed.stored('payments')].filter(is(last));
      await bed.clock.until(() => happened().some(({ correlationid }) => correlationid === 'lost'));
      await bed.clock.sleep(100);
      await putBack();

      const report = await bed.recover();
      expect(repairs(report)).toEqual([['compensated', 'lost', ...steps].join(' ')]);
      expect(losses(report)).toEqual(['saga saga-lost']);
      expect((await place()).body.code).toBe('order-exists');
      expect(await bed.settle()).toEqual({});
      expect(product('mug')).toMatchObject({ free: 10, held: 0 });
      expect(await read('/customers/ada')).toMatchObject({ reserved: { amount: 0 } });
      expect(await recoverDatabases(bed.options({ dryRun: true }))).toMatchObject({ needed: false, losses: [] });
    },
  );
  const LINES = [{ productId: 'mug', quantity: 1, unitPrice: { amount: 1_250, currency: 'EUR' } }];

  test('a lost order that had been confirmed is named, and nothing of it is undone', async () => {
    await open();
    const putBack = bed.save('orders');
    bed.withholds = of('orders');
    await bed.place('lost', { mug: 1 });
    await bed.clock.until(() => bed.stored('orders').filter(is('ended')).length === 2);
    await bed.clock.sleep(100);
    await putBack();
    const report = await bed.recover();
    expect([repairs(report), losses(report)]).toEqual([[], ['not-undone saga-lost', 'outside order-lost']]);
  });

  test.each([false, true])(
    'a later run still tells of a restore, as the report of the first may be lost (full: %s)',
    async (full) => {
      await open();
      const putBack = bed.save('inventory');
      await bed.call('POST /products/mug/stock', { quantity: 1 });
      await bed.settle();
      await putBack();
      const recover = async () => formatReport(await recoverSystem({ ...bed.options(), full, onProgress: undefined }));
      const isAboutLoss = (line: string) => line.includes('lost and cannot be listed');
      expect((await recover()).filter(isAboutLoss)).toEqual([
        expect.stringContaining('has the writes of inventory up to'),
      ]);
      expect((await recover()).filter(isAboutLoss)).toEqual([
        expect.stringContaining('of inventory was last replaced'),
      ]);
      await bed.open();
      expect(await bed.settle()).toEqual({});
    },
  );

  test('a loss that a finished recovery has reported is only counted later, and hides no new one', async () => {
    const ended = () => bed.stored('orders').filter(is('ended')).length;
    const lose = async (id: string) => {
      const before = ended();
      const putBack = bed.save('orders');
      bed.withholds = of('orders');
      await bed.place(id, { mug: 1 });
      await bed.clock.until(() => ended() > before);
      await bed.clock.sleep(100);
      await putBack();
      await bed.clock.sleep(10_000);
    };
    const recover = (dryRun = false) => recoverSystem({ ...bed.options({ dryRun }), onProgress: undefined });
    await open();
    await lose('old');
    expect(needsPerson(await recover(true))).toBe(true);
    expect(needsPerson(await recover())).toBe(true);
    const later = await recover(true);
    expect([later.needed, needsPerson(later), later.losses.length]).toEqual([false, false, 2]);
    expect(formatReport(later).slice(1)).toEqual([expect.stringContaining('an earlier recovery has reported: 2.')]);

    await bed.open();
    await bed.place('warm', { tea: 1 });
    await bed.clock.until(() => ended() === 2);
    await bed.clock.sleep(100);
    await lose('new');
    const report = await recover();
    expect(report.losses.map(({ subject, reportedBefore }) => [subject, reportedBefore])).toEqual([
      ['saga-new', undefined],
      ['order-new', undefined],
      ['saga-old', true],
      ['order-old', true],
    ]);
    expect([needsPerson(report), needsPerson(await recover())]).toEqual([true, false]);
  });

  test.each([
    ['confirmed', 'card-ok', 'confirmed'],
    ['ended', 'card-ok', 'confirmed'],
    ['step-done', 'card-ok', 'confirmed'],
    ['started', 'card-ok', 'confirmed'],
    ['cancelled', 'card-declined', 'cancelled'],
    ['compensating', 'card-declined', 'cancelled'],
  ])('an order whose events reached the log up to %s, paid by %s, ends %s', async (word, card, status) => {
    await open();
    const putBack = bed.save('orders');
    bed.withholds = is(word);
    await bed.place('cut', { mug: 1 }, card);
    await bed.clock.until(() => bed.stored('orders').filter(is('ended')).length === 2);
    await putBack();
    expect((await bed.recover()).losses).toEqual([]);
    expect(await bed.settle()).toEqual({});
    expect(await read('/orders/cut')).toMatchObject({ status, saga: 'ended' });
  });

  test('a command in a restored outbox that was answered long ago is not sent again', async () => {
    await open();
    await bed.place('old', { mug: 1 });
    expect(bed.memory.of('orders').store.outbox.tasks.size).toBe(1);
    const putBack = bed.save('orders');
    expect(await bed.settle()).toEqual({});
    await putBack();
    bed.memory.of('customers').store.inbox.clear();
    const { databases } = await bed.recover();
    // The second command is the notification of the order's recovered outcome.
    expect(databases.find(({ service: name }) => name === 'orders')?.droppedCommands).toBe(2);
    expect(await bed.settle()).toEqual({});
  });

  test('streams whose versions were used twice are named and not overwritten, and the rest comes back', async () => {
    await open();
    const putBack = bed.save('inventory');
    await bed.call('POST /products/mug/stock', { quantity: 1 });
    await bed.call('POST /products/mug/stock', { quantity: 2 });
    await bed.place('before', { tea: 8 });
    await bed.settle();
    await putBack();
    await bed.ignoreMismatch('inventory');
    await bed.open();
    await bed.call('POST /products/mug/stock', { quantity: 50 });
    await bed.place('after', { tea: 8 });
    await bed.settle();
    await bed.stop();

    expect(losses(await bed.recover())).toEqual(['diverged product-mug', 'overdrawn product-tea']);
    expect([product('mug'), product('tea')]).toMatchObject([{ free: 60 }, { free: 0, spent: 18 }]);

    // A second restore loses the stock delivery that covers the overdrawn units, as the first event after its backup.
    const putBackAgain = bed.save('inventory');
    await bed.call('POST /products/tea/stock', { quantity: 9 });
    await bed.call('POST /products/mug/stock', { quantity: 7 });
    await bed.settle();
    await putBackAgain();
    expect(losses(await bed.recover())).toEqual(['diverged product-mug']);
    expect([product('mug'), product('tea')]).toMatchObject([{ free: 67 }, { free: 1, spent: 18 }]);
  });

  test('a database whose missing events the log has dropped is held until the loss is accepted', async () => {
    await open();
    const putBack = bed.save('inventory');
    await bed.place('dropped', { mug: 1 });
    await bed.call('POST /products/mug/stock', { quantity: 1 });
    await bed.settle();
    for (const partition of bed.memory.log.topic(topicOf('inventory')).partitions) partition.truncate(partition.next);
    await bed.call('POST /products/mug/stock', { quantity: 2 });
    await bed.settle();
    await putBack();

    const held = await recoverDatabases(bed.options());
    expect(held.databases.filter(({ state }) => state === 'held')).toMatchObject([{ service: 'inventory' }]);
    expect(await bed.isRefused('inventory')).toBe(true);
    expect(losses(await bed.recover({ acceptLoss: true }))).toEqual([
      'effect saga-dropped',
      'effect saga-dropped',
      'gap product-mug',
      expect.stringMatching(/^log-begins-later tradewind.inventory\/\d$/),
    ]);
    expect(await recoverDatabases(bed.options({ dryRun: true }))).toMatchObject({ needed: false });
  });

  test("lost notifications are stored again, and payments that the provider's book lacks are named", async () => {
    await open();
    const restore = bed.save('notifications');
    bed.withholds = ({ source }) => source === '/tradewind/notifications';
    await bed.place('untold', { mug: 1 });
    await bed.clock.sleep(10_000);
    await restore();
    bed.memory.of('payments').ports.delete(simulatedProvider);
    const report = await bed.recover();
    expect(report.rebuilt).toEqual([{ service: 'notifications', what: 'notifications', count: 1 }]);
    expect(losses(report)).toEqual(['outside payment-first', 'outside payment-untold']);
    expect(Object.keys(await bed.settle())).toEqual(['provider-book-agrees']);
  });

  test('a notification that was sent long after its event is no loss', async () => {
    await open();
    await bed.stop();
    bed.down = ['notifications'];
    await bed.open();
    await bed.place('late', { mug: 1 });
    await bed.clock.sleep(10_000);
    await bed.stop();
    await bed.clock.sleep(31 * 86_400_000);
    bed.down = [];
    await bed.open();
    await bed.clock.sleep(60_000);
    expect(bed.stored('notifications').filter(({ data }) => JSON.stringify(data).includes('late'))).not.toEqual([]);
    expect(losses(await recoverDatabases(bed.options({ dryRun: true })))).toEqual([]);
    expect(await bed.settle()).toEqual({});
  });

  test.each(['orders', 'notifications'])('a backlog that %s is working off is nothing to recover', async (late) => {
    await open();
    const restart = async (...down: string[]) => {
      await bed.stop();
      bed.down = down;
      await bed.open();
    };
    await restart(late === 'orders' ? 'payments' : late);
    await bed.place('waits', { mug: 1 });
    await bed.clock.sleep(500);
    if (late === 'orders') await restart(late);
    await bed.clock.sleep(6_000);
    const looking = recoverDatabases(bed.options({ dryRun: true }));
    await bed.clock.sleep(1_000);
    await restart();
    expect(await looking).toMatchObject({ needed: false });
  });

  test('a backlog is not waited for if the services are stalled', async () => {
    await open();
    await bed.stop();
    bed.down = ['notifications'];
    await bed.open();
    await bed.place('waits', { mug: 1 });
    await bed.clock.sleep(6_500);
    const begun = bed.clock.elapsed();
    const report = await recoverDatabases(bed.options({ dryRun: true, isStalled: async () => true }));
    expect(report.needed).toBe(true);
    expect(bed.clock.elapsed() - begun).toBeLessThan(1_000);
  });

  test('a recovery of many batches that is interrupted keeps the service refused, and the next one goes on', async () => {
    await open();
    const putBack = bed.save('inventory');
    for (let n = 0; n < 600; n += 1) await bed.call('POST /products/mug/stock', { quantity: 1 });
    await bed.settle();
    await putBack();
    const interrupt = new AbortController();
    const onProgress = () => (product('mug')?.free ?? 0) > 10 && interrupt.abort(CRASH);
    await expect(recoverDatabases(bed.options({ signal: interrupt.signal, onProgress }))).rejects.toBe(CRASH);
    expect(product('mug')?.free).toBeLessThan(610);
    expect(await bed.isRefused('inventory')).toBe(true);
    await bed.recover();
    expect(product('mug')).toMatchObject({ free: 610, revision: 602 });
    expect(await bed.settle()).toEqual({});
  });

  const seeds = Array.from({ length: Number(process.env['RECOVERY_SEEDS'] ?? 6) }, (_, n) => n + 1);
  test.each(seeds)(
    'seed %i: any databases go back to any moment, the recovery dies at any write, and only what it names breaks the ledger',
    async (seed) => {
      const random = seededRandom(seed);
      const below = (limit: number) => Math.floor(random.next() * limit);
      await open();
      const chosen = STORES.filter((_, at) => at === seed % STORES.length || below(3) === 0);
      const saveAt = chosen.map(() => below(12));
      const unpublishedFrom = 6 + below(8);
      const cut = chosen.filter(() => below(3) > 0);
      const putBack: (() => Promise<void>)[] = [];
      for (let n = 0; n < 12; n += 1) {
        putBack.push(...chosen.filter((_, at) => saveAt[at] === n).map((name) => bed.save(name)));
        if (n === unpublishedFrom) bed.withholds = (event) => cut.some((name) => of(name)(event));
        await bed.place(`o${n}`, { tea: 1 + below(3) }, below(3) === 0 ? 'card-declined' : 'card-ok');
        await bed.clock.sleep(below(12));
        if (below(5) === 0) await bed.call(`POST /orders/o${n}/cancel`);
      }
      for (const each of putBack) await each();

      for (let writes = below(4); await bed.crashAfter(writes);) writes += 1 + below(3);
      const report = await bed.recover();
      const named = report.losses.filter(({ kind }) => kind !== 'saga');
      for (const loss of named) expect(loss.detail).toMatch(/it had been confirmed|The customer was told/);
      await bed.settle();
      const broken = (await bed.ledger()).invariants.flatMap(({ breaches }) => breaches.first);
      expect(
        broken.filter(({ subject }) => !named.some((loss) => loss.subject.endsWith(subject.replace('order-', '-')))),
      ).toEqual([]);
    },
  );
});

describe('a declared system', () => {
  const stay = z.object({
    bookingId: z.string(),
    roomId: z.string(),
    card: z.string(),
    guest: personal(z.string(), { subject: 'bookingId' }),
  });
  const hold = stay.omit({ card: true });
  const rooms = contract('rooms', {
    commands: { Hold: hold, Release: hold },
    events: { Held: hold, Refused: hold, Released: hold },
  });
  const bookings = contract('bookings', {
    commands: { Charge: stay, Refund: hold },
    events: { Confirmed: hold, Cancelled: hold, Charged: hold, Refunded: hold },
  });
  const room = aggregate(rooms, 'room', {
    id: 'roomId',
    initial: { taken: false },
    decide: {
      Hold: (given, { taken }) => (taken ? rooms.Refused(given) : rooms.Held(given)),
      Release: (given) => rooms.Released(given),
    },
    evolve: { Held: () => ({ taken: true }), Released: () => ({ taken: false }) },
  });

  /** The keys of the charges that the bank has, and has not refunded. */
  let charges: Set<string>;
  const charge = worker(bookings.Charge, { run: (given, { key }) => (charges.add(key), bookings.Charged(given)) });
  const refund = worker(bookings.Refund, {
    run: (given, { undoes = '' }) => (charges.delete(undoes), bookings.Refunded(given)),
  });

  async function open(waitsFor?: '1h', retention?: '30d'): Promise<void> {
    charges = new Set();
    const held = saga(bookings, 'booking', {
      input: stay,
      id: 'bookingId',
      confirmed: bookings.Confirmed,
      cancelled: bookings.Cancelled,
    })
      .step(rooms.Hold, { done: rooms.Held, rejected: rooms.Refused })
      .undo(rooms.Release, { done: rooms.Released });
    const booking = (waitsFor ? held.wait(waitsFor) : held)
      .step(bookings.Charge, { done: bookings.Charged })
      .undo(bookings.Refund, { done: bookings.Refunded });
    const routes = [post('/bookings', booking), post('/bookings/{bookingId}/cancel', booking.cancel)];
    const services = [
      service(rooms, [room], { retention }),
      service(bookings, [charge, refund, booking, ...routes], { retention }),
    ];
    bed = await new RestoreTestBed(assembleSystem(system('hotel', { services, retention }), services)).open();
    await book('first', '0');
    await bed.clock.sleep(1_000);
    charges.clear();
  }
  const book = (bookingId: string, roomId = '1') =>
    bed.call('POST /bookings', { bookingId, roomId, card: 'visa', guest: 'Ada' }, { key: bookingId });
  const happened = (name: string, id: string) =>
    bed
      .stored(name)
      .flatMap(({ correlationid, type }) =>
        correlationid === id && !type.includes('.engine.') ? type.split('.').at(-2) : [],
      );
  const levelsOf = (name: string) =>
    [...bed.memory.of(name).store.levels]
      .filter(([level]) => level.startsWith('receipt:'))
      .map(([level, { data }]) => [
        level,
        withoutCiphertexts(withCopies(data, level.slice('receipt:'.length), bed.stored(name))),
      ]);

  test('receipts come back, so that a compensation still undoes its step, and a retry books once', async () => {
    await open('1h');
    const putBack = bed.save('rooms', 'bookings');
    const first = await book('kept');
    for (const id of ['refused', 'cancelled']) await book(id, id === 'refused' ? '1' : '2');
    await bed.clock.sleep(1_000);
    await bed.call('POST /bookings/cancelled/cancel');
    await bed.clock.sleep(60_000);
    const state = () => [
      Object.fromEntries(levelsOf('rooms')),
      bed.memory.of('bookings').store.timers.get('booking:kept'),
    ];
    const whole = state();
    await putBack();

    expect(await bed.recover()).toMatchObject({ sagas: [], losses: [] });
    expect(state()).toEqual(whole);
    expect(await book('kept')).toEqual(first);
    await bed.call('POST /bookings/kept/cancel');
    expect(await bed.settle()).toEqual({});
    expect(happened('rooms', 'kept')).toEqual(['held', 'released']);
  });

  test('a saga that never reached the log is undone by its own steps, also a charge that no store knows of', async () => {
    await open();
    const putBack = bed.save('bookings');
    bed.withholds = of('bookings');
    await book('lost');
    await bed.clock.until(() => charges.size === 1);
    await bed.clock.sleep(100);
    await putBack();

    const report = await bed.recover();
    expect([repairs(report), losses(report)]).toEqual([['compensated lost refund release'], ['saga booking-lost']]);
    await book('lost');
    expect(await bed.settle()).toEqual({});
    expect([happened('rooms', 'lost'), happened('bookings', 'lost')]).toEqual([
      ['held', 'released'],
      ['cancelled', 'refunded'],
    ]);
    expect(charges.size).toBe(0);
    expect(JSON.stringify(bed.stored('bookings'))).not.toContain('Ada');
  });

  test('a lost saga is found by the commands in its queues, for which the services are stopped once', async () => {
    await open();
    await bed.stop();
    bed.down = ['rooms'];
    await bed.open();
    const putBack = bed.save('bookings');
    bed.withholds = of('bookings');
    await book('lost');
    await bed.clock.sleep(500);
    await putBack();
    const store = bed.portsOf(bed.options().system.services.find(({ name }) => name === 'bookings')!).store!;
    await writeCheckpoint(store, { ...(await readCheckpoint(store)), checkpoint: { replacedAt: bed.clock.now() } });
    const recover = () =>
      recoverSystem({ ...bed.options(), onProgress: undefined, stopServices: () => Promise.resolve() });
    expect((await recover()).sagas).toMatchObject([{ id: 'lost', action: 'compensated' }]);
    expect((await recover()).notes).toEqual([]);
  });

  test('a saga that may have been confirmed in a log that was lost is not undone, also once the log is filled again', async () => {
    await open();
    const putBack = bed.save('bookings');
    await book('gone');
    await bed.clock.sleep(1_000);
    const charged = bed.stored('bookings').filter((event) => is('charged')(event) && event.correlationid === 'gone');
    await putBack();
    // Only the saga's own events are lost, as if the worker had a service of its own.
    for (const declared of bed.options().system.services)
      if (declared.name === 'bookings') await bed.portsOf(declared).store?.takeBack({ events: charged });
    for (const { records } of bed.memory.log.topic(topicOf('bookings')).partitions) {
      const refilled = records.splice(0).filter(({ line }) => !line.includes('booking-gone'));
      records.push(...refilled.map(({ line }) => ({ line, at: bed.clock.now() })));
    }
    const report = await recoverDatabases(bed.options());
    expect([repairs(report), losses(report)]).toEqual([[], ['not-undone booking-gone']]);
  });

  test('a charge whose commit was lost is refunded if its saga is cancelled', async () => {
    await open();
    const putBack = bed.save('bookings');
    bed.withholds = is('charged');
    await book('open');
    await bed.clock.until(() => charges.size === 1);
    await bed.clock.sleep(100);
    await putBack();

    expect(repairs(await recoverDatabases(bed.options()))).toEqual(['asked-again open charge']);
    await bed.ignoreMismatch('bookings');
    // The command that the recovery sent again is lost too, so the worker's receipt for the first command is the only
    // record of the charge.
    bed.memory.of('bookings').store.outbox.tasks.clear();
    await bed.open();
    await bed.call('POST /bookings/open/cancel');
    expect(await bed.settle()).toEqual({});
    expect(charges.size).toBe(0);
  });

  test('a saga whose cancellation was lost, after its room was released, is not confirmed', async () => {
    await open('1h');
    await book('undone');
    await bed.clock.sleep(1_000);
    const putBack = bed.save('bookings');
    bed.withholds = of('bookings');
    await bed.call('POST /bookings/undone/cancel');
    await bed.clock.until(() => happened('rooms', 'undone').includes('released'));
    await putBack();

    expect(repairs(await bed.recover())).toEqual(['continued undone release']);
    expect(await bed.settle()).toEqual({});
    expect(happened('bookings', 'undone')).toEqual(['cancelled']);
  });

  const booking = saga(bookings, 'booking', { input: stay, id: 'bookingId', confirmed: bookings.Confirmed });
  async function openWith(flow: Saga): Promise<void> {
    const routes = [post('/bookings', flow), post('/bookings/{bookingId}/cancel', flow.cancel)];
    const services = [service(rooms, [room]), service(bookings, [charge, refund, flow, ...routes])];
    bed = await new RestoreTestBed(assembleSystem(system('hotel', { services }), services)).open();
  }

  test('a saga whose cancellation was lost, after its grandchild released its room, is not confirmed', async () => {
    const leaf = saga(bookings, 'leaf', { input: stay, id: 'bookingId' })
      .step(rooms.Hold, { done: rooms.Held })
      .undo(rooms.Release, { done: rooms.Released });
    await openWith(booking.child(saga(bookings, 'middle', { input: stay, id: 'bookingId' }).child(leaf)).wait('20s'));
    await book('undone');
    await bed.clock.sleep(3_000);
    const putBack = bed.save('bookings');
    bed.withholds = of('bookings');
    await bed.call('POST /bookings/undone/cancel');
    await bed.clock.until(() => happened('rooms', 'undone').includes('released'));
    await putBack();

    await bed.recover();
    await bed.clock.sleep(30_000);
    expect(await bed.settle()).toEqual({});
    expect(happened('bookings', 'undone')).toEqual([]);
  });

  test('a step that was done is named if its lost condition is false when it is asked again', async () => {
    let lastMinute = Infinity;
    await openWith(
      booking
        .wait('2s')
        .step(rooms.Hold, { done: rooms.Held, when: (_, __, { now }) => now <= lastMinute })
        .undo(rooms.Release, { done: rooms.Released }),
    );
    await book('early');
    await bed.clock.sleep(1_000);
    const putBack = bed.save('bookings');
    bed.withholds = of('bookings');
    await bed.clock.until(() => happened('rooms', 'early').includes('held'));
    lastMinute = bed.clock.now();
    await putBack();
    await bed.clock.sleep(1_000);

    expect(losses(await bed.recover())).toEqual(['not-undone booking-early']);
  });

  test('the lost rows of steps are named once, also after a crash', async () => {
    const transaction = tables({ migrations: {} });
    const charged = (given: z.output<typeof hold>) => bookings.Charged(given);
    const silent = (): ReturnType<typeof bookings.Refunded> | undefined => undefined;
    const workers = [
      worker(bookings.Charge, { transaction, run: charged, simulate: charged }),
      worker(bookings.Refund, { transaction, run: silent, simulate: silent }),
    ] as const;
    const announcing = { confirmed: bookings.Confirmed, cancelled: bookings.Cancelled };
    const paying = saga(bookings, 'booking', { input: stay, id: 'bookingId', ...announcing })
      .step(bookings.Charge, { done: bookings.Charged, mayStay: true })
      .step(bookings.Refund, { done: bookings.Refunded, mayStay: true });
    const services = [service(bookings, [...workers, post('/bookings', paying)])];
    bed = await new RestoreTestBed(assembleSystem(system('hotel', { services }), services)).open();
    await book('kept');
    await bed.clock.sleep(1_000);
    const putBack = bed.save('bookings');
    await book('lost');
    await bed.clock.sleep(1_000);
    await putBack();
    expect(await bed.crashAfter(2)).toBe(true);

    const report = await bed.recover();
    expect(losses(report)).toEqual(['outside the worker charge', 'outside the worker refund']);
    for (const { detail } of report.losses) expect(detail).toContain('is lost (for lost).');
    expect(await bed.settle()).toEqual({});
    await bed.stop();
    expect(losses(await bed.recover())).toEqual([]);
  });

  test('an announcement that the log lacks of a commit is written again', async () => {
    await open();
    const putBack = bed.save('bookings');
    bed.withholds = is('confirmed');
    await book('cut');
    await bed.clock.until(() => happened('bookings', 'cut').includes('confirmed'));
    await bed.clock.sleep(100);
    await putBack();
    await bed.recover();
    expect(await bed.settle()).toEqual({});
    expect(happened('bookings', 'cut')).toEqual(['charged', 'confirmed']);
  });

  /** Takes the last event of a room out of the log. */
  function unlog(stream: string): void {
    for (const { records } of bed.memory.log.topic(topicOf('rooms')).partitions) {
      const at = records.findLastIndex(({ line }) => line.includes(`"subject":"${stream}"`));
      if (at >= 0) records.splice(at, 1);
    }
  }

  /** Books a room while its service is away, so that the saga sends its command twice. @returns the copies. */
  async function bookTwice(roomId: string): Promise<Envelope[]> {
    await bed.stop();
    bed.down = ['rooms'];
    await bed.open();
    await book('forgotten', roomId);
    await bed.clock.sleep(15_000);
    await bed.stop();
    const { tasks } = bed.portsOf(bed.options().system.services[0]!);
    const { messages } = await readQueue(tasks!, rooms.Hold.queue, { ...bed.runtime, signal: undefined });
    bed.down = [];
    await bed.open();
    await bed.clock.sleep(20_000);
    return messages;
  }

  test('a lost event is named even if the answer to a repeated command has quoted it', async () => {
    await open();
    const putBack = bed.save('rooms');
    expect(await bookTwice('1')).toHaveLength(2);
    await putBack();
    unlog('room-1');
    expect(losses(await bed.recover())).toEqual(['effect booking-forgotten']);
  });

  test.each([
    { lost: 'room-0', beginsBeforeHorizon: false, named: ['effect booking-forgotten'] },
    { lost: 'room-0', beginsBeforeHorizon: true, named: ['effect booking-forgotten'] },
    { lost: 'nothing', beginsBeforeHorizon: false, named: [] },
  ])('a waiting command is named if its rejection is lost: %j', async ({ lost, beginsBeforeHorizon, named }) => {
    await open(undefined, beginsBeforeHorizon ? '30d' : undefined);
    const putBack = bed.save('rooms');
    const [envelope] = await bookTwice('0');
    await putBack();
    unlog(lost);
    const { store } = bed.portsOf(bed.options().system.services[1]!);
    await store!.append([], { tasks: [{ exchange: 'any', routingKey: rooms.Hold.queue, envelope: envelope! }] });
    const start = bed.stored('bookings').find(({ subject }) => subject === 'booking-forgotten');
    if (beginsBeforeHorizon)
      await horizonLevel.replace(store!, { before: Date.parse(start!.time) + 1, position: 0, firsts: [] });
    expect(losses(await recoverDatabases(bed.options()))).toEqual(named);
  });

  test('a saga gets no answer that is unpublished, so that a second restore loses nothing that it has acted on', async () => {
    await open();
    const putBack = bed.save('rooms');
    bed.withholds = of('rooms');
    await book('late');
    await bed.clock.until(() => happened('rooms', 'late').includes('held'));
    await bed.stop();
    expect(repairs(await recoverDatabases(bed.options()))).toEqual([]);
    await putBack();

    const report = await bed.recover();
    expect([repairs(report), losses(report)]).toEqual([['asked-again late hold'], []]);
    expect(await bed.settle()).toEqual({});
    expect([happened('rooms', 'late'), happened('bookings', 'late')]).toEqual([['held'], ['charged', 'confirmed']]);
  });

  test('a saga gets an answer that is still in its outbox, if a later command shows that it had read it', async () => {
    await open('1h');
    bed.withholds = of('rooms');
    await book('early');
    await bed.clock.until(() => happened('rooms', 'early').includes('held'));
    await bed.clock.sleep(100);
    const putBack = bed.save('rooms', 'bookings');
    const { outbox } = bed.memory.of('rooms').store;
    const waiting = [...outbox.log];
    bed.withholds = of('bookings');
    await bed.clock.sleep(5_000);
    await bed.call('POST /bookings/early/cancel');
    await bed.clock.until(() => happened('rooms', 'early').includes('released'));
    await bed.clock.sleep(1_000);
    await putBack();
    expect([...bed.memory.of('rooms').store.outbox.log]).toEqual(waiting);

    expect(repairs(await bed.recover())).toEqual(['continued early hold release']);
    expect(await bed.settle()).toEqual({});
    expect(happened('bookings', 'early')).toEqual(['cancelled']);
  });

  test('a step whose event neither the participant nor the log has is named, and asked for again', async () => {
    await open('1h');
    const putBack = bed.save('rooms');
    await book('forgotten');
    await bed.clock.sleep(1_000);
    await putBack();
    unlog('room-1');

    const report = await bed.recover();
    expect([repairs(report), losses(report)]).toEqual([['asked-again forgotten hold'], ['effect booking-forgotten']]);
    await bed.clock.until(() => happened('rooms', 'forgotten').includes('held'));
    expect(await bed.settle()).toEqual({});
  });
});
