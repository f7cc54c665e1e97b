import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { contract, on, RetryAfter, service, worker } from 'tradewind';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import type { Replica } from '../../../test/harness/system-test-bed.ts';
import {
  billingService,
  carrier,
  CarrierBed,
  order,
  orders,
  ordersService,
} from '../../../test/systems/carrier/bed.ts';
import { handler } from '../commands/handler.ts';
import { EventWriter } from '../parts/own-events.ts';
import { readAnswer, toRequest } from '../programs/runtime/messages.ts';
import type { DeclaredService } from '../services/service.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

let bed: CarrierBed;
beforeEach(async () => void (await (bed = new CarrierBed()).open()));
afterEach(() => bed.stop());

const pass = (ms: number) => bed.clock.sleep(ms);
const callsSince = (at: number) => bed.calls.filter((call) => call.at >= at);
const gaps = () => bed.calls.slice(1).map(({ at }, n) => at - bed.calls[n]!.at);
const stateOf = async (replica: Replica) =>
  ((await bed.request(replica, 'GET /worker-states/carrier')).body['workers'] as object[])[0];

async function startTwo(declared: DeclaredService): Promise<[Replica, Replica]> {
  return [await bed.start(declared), await bed.start(declared)];
}

async function expectEnd(declared: DeclaredService, outcomes: Record<string, number>, withinMs = 32_000) {
  await pass(withinMs);
  expect(bed.outcomes).toEqual(outcomes);
  await pass(MINUTE);
  await expectLedgerToHold(bed, ordersService, billingService, declared);
}

function handWritten(redeliveries: boolean[] = []): DeclaredService {
  const ship = handler([carrier.Ship], {
    create:
      (context) =>
      async ({ data }, { lineage, inbox, redelivered }) => {
        redeliveries.push(redelivered);
        await bed.callProvider(data);
        const events = new EventWriter(context, data.orderId, lineage).events([carrier.Shipped(data)]);
        await context.store.append([{ stream: `parcel-${data.orderId}`, expected: 'any', events }], { inbox });
      },
  });
  return service(carrier, [ship, worker(carrier.Recall, { run: carrier.Recalled })]);
}

describe('a command that its saga keeps sending', () => {
  test('has one series of growing waits', async () => {
    const declared = bed.carrierService();
    await startTwo(declared);
    bed.goDown();
    await bed.place(1);
    await pass(100_000);
    expect(bed.calls.length).toBeLessThanOrEqual(13);
    expect(gaps().filter((ms, n) => ms < Math.min(100 * 2 ** n, 5_000))).toEqual([]);
    bed.comeBack();
    await expectEnd(declared, { confirmed: 1 }, MINUTE);
  });

  test('tells a hand-written handler that it has been tried, although its retries use up no attempt', async () => {
    const redeliveries: boolean[] = [];
    const declared = handWritten(redeliveries);
    await bed.start(declared);
    bed.goDown();
    await bed.place(1);
    await pass(5_000);
    bed.comeBack();
    await expectEnd(declared, { confirmed: 1 });
    expect(redeliveries.slice(0, 3)).toEqual([false, true, true]);
  });

  test('has one call at a time, although its copies reach another process', async () => {
    const declared = bed.carrierService({ deadline: '15m' });
    await startTwo(declared);
    bed.takesMs = 10 * MINUTE;
    await bed.place(20);
    await expectEnd(declared, { confirmed: 20 }, 11 * MINUTE);
    expect(bed.calls).toHaveLength(20);
  });

  test('has one call at a time if it is an undo, too', async () => {
    const declared = service(carrier, [
      worker(carrier.Ship, { run: (data) => pass(1_000).then(() => carrier.Shipped(data)) }),
      worker(carrier.Recall, { run: (data) => bed.callProvider(data).then(() => carrier.Recalled(data)) }),
    ]);
    await startTwo(declared);
    bed.takesMs = 5 * MINUTE;
    await bed.place(20);
    await pass(500);
    for (let n = 0; n < 20; n += 1) await bed.cancel(`o${n}`);
    await expectEnd(declared, { cancelled: 20 }, 6 * MINUTE);
    expect(bed.calls).toHaveLength(20);
  });

  test('becomes one dead letter after its declared attempts, and each resend is one more try', async () => {
    const declared = bed.carrierService({ retries: { attempts: 3 } });
    await startTwo(declared);
    bed.goDown();
    await bed.place(1);
    await pass(20 * MINUTE);
    // The saga has sent the command again after 10, 30, 70, 150, 310, 610 and 910 s.
    expect([bed.calls.length, await bed.depthOf()]).toEqual([3 + 7, { waiting: 0, dead: 1 }]);
    bed.comeBack();
    await expectEnd(declared, { confirmed: 1 }, 5 * MINUTE);
  });

  test('gets all its attempts again by a redrive', async () => {
    const [replica] = await startTwo(bed.carrierService({ retries: { attempts: 3 } }));
    bed.goDown();
    await bed.place(1);
    await bed.clock.until(() => bed.calls.length === 3 + 1);
    await pass(100);
    await replica.ports.tasks!.redrive('carrier.ship');
    await pass(5_000);
    expect([bed.calls.length, await bed.depthOf()]).toEqual([3 + 1 + 3, { waiting: 0, dead: 1 }]);
  });

  test('goes on with a later copy if its row is lost', async () => {
    const declared = bed.carrierService();
    await bed.start(declared);
    bed.goDown();
    await bed.place(1);
    await pass(8 * MINUTE);
    bed.memory.of('carrier').store.backlogs.clear();
    await pass(MINUTE);
    expect(await bed.depthOf()).toEqual({ waiting: 0, dead: 0 });
    await pass(5 * MINUTE);
    expect(await bed.depthOf()).toEqual({ waiting: 1, dead: 0 });
    bed.comeBack();
    await expectEnd(declared, { confirmed: 1 });
  });
});

describe('a worker that declares no attempts', () => {
  const errorOfProgram = (status: number) => {
    try {
      readAnswer(
        toRequest('/commands', { type: 'ship' }, 'secret'),
        { status, headers: {}, body: Buffer.from('') },
        'secret',
      );
    } catch (error) {
      return error as Error;
    }
    throw new Error(`the status ${status} was taken for an answer`);
  };

  test.each<[string, () => DeclaredService, (() => Error) | undefined]>([
    ['a worker', () => bed.carrierService(), undefined],
    ['a worker with limits', () => bed.carrierService({ limits: { atOnce: 5 } }), undefined],
    ['a program that answers 503', () => bed.carrierService(), () => errorOfProgram(503)],
    ['a program that answers 502', () => bed.carrierService(), () => errorOfProgram(502)],
    ['a hand-written handler', handWritten, undefined],
  ])(
    'the provider of %s gets probes in turn while it is down, and all sagas end after it',
    async (_, declare, error) => {
      const declared = declare();
      const [replica] = await startTwo(declared);
      bed.goDown();
      if (error) bed.fails = error;
      await bed.place(100);
      await pass(2 * MINUTE);
      const since = bed.clock.now();
      await pass(8 * MINUTE);
      const probes = callsSince(since);
      expect(probes.length).toBeLessThanOrEqual(8 * 60);
      expect(new Set(probes.map(({ orderId }) => orderId)).size).toBeGreaterThan(95);
      const { waiting, dead } = await bed.depthOf();
      expect(dead).toBe(0);
      expect(waiting).toBeLessThan(110);
      expect(await stateOf(replica)).toMatchObject({ status: 'probing', lastError: expect.stringMatching(/50[23]/) });
      expect(await replica.metrics.metrics()).toContain('worker_state{worker="carrier.ship",state="probing"} 1');
      // Both processes may find the outage at the same moment.
      expect([1, 2]).toContain(bed.warnings.filter((each) => each.includes('in a row')).length);
      bed.comeBack();
      await pass(6_000);
      expect(await stateOf(replica)).toMatchObject({ status: 'running' });
      await expectEnd(declared, { confirmed: 100 });
      expect(await stateOf(replica)).toEqual({ worker: 'carrier.ship', status: 'running' });
    },
  );

  test('a healthy command ends at once beside 200 that always fail', async () => {
    await startTwo(bed.carrierService());
    bed.fails = (orderId) => (orderId.startsWith('bad') ? new Error('the address is unknown') : undefined);
    await bed.place(200, 'bad');
    for (let n = 1; n <= 3; n += 1) {
      await pass(MINUTE);
      await bed.place(1, `good${n}`);
      await pass(1_000);
      expect(bed.outcomes).toEqual({ confirmed: n });
    }
    expect((await bed.depthOf()).dead).toBe(0);
  });

  test('a command whose provider asks for a short wait does not wait for a probe', async () => {
    await startTwo(bed.carrierService());
    let waits = 1;
    const askOnce = () => ((waits -= 1) < 0 ? undefined : new RetryAfter('1s'));
    bed.fails = (orderId) => (orderId.startsWith('bad') ? new Error('the address is unknown') : askOnce());
    await bed.place(60, 'bad');
    await pass(MINUTE);
    await bed.place(1, 'good');
    await pass(2_000);
    expect([bed.outcomes, waits]).toEqual([{ confirmed: 1 }, -1]);
  });

  test('a wait that the provider has asked for is kept, and cancels no saga', async () => {
    const declared = bed.carrierService();
    const [replica] = await startTwo(declared);
    bed.fails = () => new RetryAfter('10m');
    await bed.place(20);
    await pass(9 * MINUTE);
    expect([bed.calls.length, await stateOf(replica)]).toMatchObject([20, { status: 'running' }]);
    expect((await bed.depthOf()).waiting).toBeLessThanOrEqual(2 * 20);
    bed.comeBack();
    await expectEnd(declared, { confirmed: 20 }, 62_000);
  });

  test('a backlog behind a limit cancels no saga', async () => {
    const declared = bed.carrierService({ limits: { atOnce: 1 } });
    await startTwo(declared);
    bed.takesMs = 8_000;
    await bed.place(20);
    await expectEnd(declared, { confirmed: 20 }, 170_000);
    expect(bed.calls).toHaveLength(20);
  });

  test('sagas that are cancelled during an outage wait for probes too, and are undone after it', async () => {
    const declared = bed.carrierService();
    await startTwo(declared);
    bed.goDown();
    await bed.place(60);
    await pass(MINUTE);
    for (let n = 0; n < 60; n += 1) await bed.cancel(`o${n}`);
    const since = bed.clock.now();
    await pass(10 * MINUTE);
    expect(callsSince(since).length).toBeLessThanOrEqual(10 * 60);
    expect((await bed.depthOf('carrier.recall')).dead).toBe(0);
    bed.comeBack();
    await expectEnd(declared, { cancelled: 60 }, 65_000);
  });
});

describe('a reaction whose provider is down', () => {
  const start = async (declared: DeclaredService) => {
    await bed.start(declared);
    await bed.start(
      service(carrier, [
        worker(carrier.Ship, { run: carrier.Shipped }),
        worker(carrier.Recall, { run: carrier.Recalled }),
      ]),
    );
    bed.goDown();
    await bed.place(1);
  };
  const depth = () => bed.depthOf('mails.on-placed');

  test('is tried for a day, and is then a dead letter', async () => {
    const declared = bed.reactingService({ wait: '1m', maxWait: '1h' });
    // The services are stopped for most of the day, since their heartbeats would only make the test slow.
    const runAfter = async (ms: number) => {
      await bed.stop();
      await pass(ms);
      await bed.open();
      await bed.start(declared);
      await pass(2 * MINUTE);
    };
    await start(declared);
    await pass(5 * MINUTE);
    await runAfter(24 * HOUR - 15 * MINUTE);
    expect(await depth()).toEqual({ waiting: 1, dead: 0 });
    await runAfter(HOUR);
    expect(await depth()).toEqual({ waiting: 0, dead: 1 });
  });

  test('is tried for a day by a hand-written handler too', async () => {
    const mails = contract('mails', { commands: { Tell: order } });
    const tell = handler([mails.Tell], {
      create:
        () =>
        ({ data }) =>
          bed.callProvider(data),
    });
    const declared = service(mails, [tell, on(orders.Placed, { from: 'beginning' }).send(mails.Tell)]);
    await start(declared);
    await pass(MINUTE);
    await bed.stop();
    await pass(24 * HOUR - 10 * MINUTE);
    await bed.open();
    await bed.start(declared);
    await pass(8 * MINUTE);
    expect(await bed.depthOf('mails.tell')).toEqual({ waiting: 1, dead: 0 });
    await pass(6 * MINUTE);
    expect(await bed.depthOf('mails.tell')).toEqual({ waiting: 0, dead: 1 });
  });

  test('runs once the provider is back', async () => {
    await start(bed.reactingService());
    await pass(5 * MINUTE);
    bed.comeBack();
    await pass(31_000);
    expect([bed.calls.filter(({ isDone }) => isDone).length, await depth()]).toEqual([1, { waiting: 0, dead: 0 }]);
  });

  test('gives up early with declared attempts', async () => {
    await start(bed.reactingService({ attempts: 2 }));
    await pass(MINUTE);
    expect([bed.calls.length, await depth()]).toEqual([2, { waiting: 0, dead: 1 }]);
  });
});

describe('a pause', () => {
  const send = (to: Replica, verb: string, body: object = {}, caller?: string) =>
    bed.request(to, `POST /worker-states/carrier/${verb}`, { body: { worker: 'carrier.ship', ...body }, caller });

  test.each<[string, () => DeclaredService]>([
    ['a worker', () => bed.carrierService()],
    ['a hand-written handler', handWritten],
  ])('of %s holds in all processes and over a restart, until it is resumed', async (_, declare) => {
    const declared = declare();
    const replicas = await startTwo(declared);
    await bed.place(4, 'early');
    await pass(1_000);
    const paused = { status: 'paused', by: 'operator:olga', reason: 'repairs', since: expect.any(String) };
    expect((await send(replicas[0], 'pause', { reason: 'repairs' })).body).toMatchObject(paused);
    await pass(5_000);
    await bed.place(10);
    await pass(5 * MINUTE);
    for (const each of replicas) await each.stop();
    const [replica] = await startTwo(declared);
    await pass(6 * MINUTE);
    expect([bed.calls.length, await bed.depthOf()]).toEqual([4, { waiting: 10, dead: 0 }]);
    expect(await stateOf(replica)).toMatchObject(paused);
    expect(await replica.metrics.metrics()).toContain('worker_state{worker="carrier.ship",state="paused"} 1');
    expect((await send(replica, 'resume')).body).toMatchObject({ status: 'running' });
    await expectEnd(declared, { confirmed: 14 });
  });

  test('stops the commands that wait for a limit, and one that is cancelled meanwhile never runs', async () => {
    const declared = bed.carrierService({ limits: { atOnce: 1 } });
    const [replica] = await startTwo(declared);
    bed.takesMs = 8_000;
    await bed.place(5);
    await pass(1_000);
    await send(replica, 'pause');
    await pass(2 * MINUTE);
    const waiting = ['o3', 'o4'].find((each) => each !== bed.calls[0]?.orderId)!;
    await bed.cancel(waiting);
    await pass(1_000);
    expect([bed.calls.length, bed.outcomes]).toEqual([1, { confirmed: 1, cancelled: 1 }]);
    await send(replica, 'resume');
    await expectEnd(declared, { confirmed: 4, cancelled: 1 }, MINUTE);
    expect(bed.calls).toHaveLength(4);
  });

  test('is for operators, and for workers that exist', async () => {
    const [replica] = await startTwo(bed.carrierService());
    expect((await send(replica, 'pause', {}, 'customer:ada')).status).toBe(403);
    expect((await send(replica, 'pause', { worker: 'billing.bill' })).body).toMatchObject({ code: 'worker-unknown' });
    expect(await stateOf(replica)).toMatchObject({ status: 'running' });
  });
});
