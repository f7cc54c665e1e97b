import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { readServiceReport } from '@tradewind/chassis/service-report.ts';
import { timeForCalls } from '@tradewind/chassis/stop-budget.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { contract, get, id, post, Refusal, saga, service, worker, z, type Duration } from 'tradewind';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { SharedCommits } from '../commands/runtime/shared-commits/shared-commits.ts';
import { overdueIn, slowCallsLevel } from './runtime/slow-calls.ts';

const job = z.object({ jobId: id });
const prints = contract('prints', { commands: { Render: job, Shred: job }, events: { Rendered: job, Shredded: job } });

let bed: SystemTestBed;
/** What the outside has seen, in order. */
let told: string[];
let signals: AbortSignal[];
/** Ends the calls that hang. A job hangs if its id begins with `hang`, until this is called. */
let release: () => void;
let released: Promise<void>;

beforeEach(() => {
  bed = new SystemTestBed();
  [told, signals] = [[], []];
  ({ promise: released, resolve: release } = Promise.withResolvers<void>());
});
afterEach(() => bed.stop());

function printShop({ deadline, hangsOnce = false }: { deadline?: Duration; hangsOnce?: boolean } = {}) {
  const render = worker(prints.Render, {
    deadline,
    async run(data, { signal }) {
      const hangs = data.jobId.startsWith('hang') && !(hangsOnce && told.includes(`begin ${data.jobId}`));
      told.push(`begin ${data.jobId}`);
      signals.push(signal);
      if (hangs) await released;
      told.push(`end ${data.jobId}`);
      return prints.Rendered(data);
    },
  });
  const shred = worker(prints.Shred, { run: (data) => (told.push(`shred ${data.jobId}`), prints.Shredded(data)) });
  const printing = saga(prints, 'printing', { input: job, id: 'jobId' })
    .step(prints.Render, { done: prints.Rendered, timeout: '2s' })
    .undo(prints.Shred, { done: prints.Shredded })
    .wait('20s');
  const routes = [post('/jobs', printing), post('/jobs/{id}/cancel', printing.cancel), get('/jobs/{id}', printing)];
  return service(prints, [render, shred, printing, ...routes]);
}

const order = (replica: Replica, jobId: string) => bed.request(replica, 'POST /jobs', { body: { jobId } });
const of = (jobId: string) => told.filter((line) => line.endsWith(` ${jobId}`)).map((line) => line.split(' ')[0]);
const overdue = async ({ ports }: Replica) =>
  overdueIn((await slowCallsLevel.read(ports.store!)).data, bed.clock.now());

test('calls that never return hold one slot each, are named, and a healthy job is done meanwhile', async () => {
  const declared = printShop();
  const replica = await bed.start(declared);
  const hung = Array.from({ length: 7 }, (_, n) => `hang${n}`);
  for (const jobId of hung) await order(replica, jobId);
  await bed.clock.sleep(12_000);
  await order(replica, 'well');
  expect(await ending(bed, replica, '/jobs/well')).toMatchObject({ outcome: 'confirmed' });
  expect(hung.map(of)).toEqual(hung.map(() => ['begin']));
  expect((await readServiceReport(replica.metrics, [])).overdue).toEqual([{ worker: 'prints.render', calls: 7 }]);
  expect(await overdue(replica)).toMatchObject([{ worker: 'prints.render', calls: 7, oldest: 'hang0' }]);
  release();
  for (const jobId of hung)
    expect(await ending(bed, replica, `/jobs/${jobId}`)).toMatchObject({ outcome: 'cancelled' });
  expect(hung.map(of)).toEqual(hung.map(() => ['begin', 'end', 'shred']));
  await bed.clock.sleep(40_000);
  expect([await overdue(replica), (await readServiceReport(replica.metrics, [])).overdue]).toEqual([[], []]);
  await expectLedgerToHold(bed, declared);
});

test('past its deadline a call is aborted, and both its retry and its compensation wait until it has returned', async () => {
  const declared = printShop({ deadline: '1s', hangsOnce: true });
  const replica = await bed.start(declared);
  await bed.start(declared);
  await order(replica, 'hang');
  await bed.clock.sleep(5_000);
  expect(signals.map(({ aborted, reason }) => aborted && reason.code)).toEqual(['worker-deadline-passed']);
  await bed.request(replica, 'POST /jobs/hang/cancel');
  await bed.clock.sleep(50_000);
  expect(of('hang')).toEqual(['begin']);
  release();
  expect(await ending(bed, replica, '/jobs/hang')).toMatchObject({ outcome: 'cancelled' });
  expect([of('hang'), bed.happened('prints')]).toEqual([
    ['begin', 'end', 'begin', 'end', 'shred'],
    ['rendered', 'shredded'],
  ]);
  await bed.clock.sleep(40_000);
  await expectLedgerToHold(bed, declared);
});

test('a worker that declares no deadline is aborted after five minutes, and tried again', async () => {
  const replica = await bed.start(printShop({ hangsOnce: true }));
  const aborts = () => signals.map(({ aborted, reason }) => aborted && reason.code);
  await order(replica, 'hang');
  await bed.clock.sleep(290_000);
  expect(aborts()).toEqual([false]);
  await bed.clock.sleep(30_000);
  release();
  await bed.clock.sleep(5_000);
  expect(aborts()).toEqual(['worker-deadline-passed', false]);
});

test('a refusal does not count while an earlier call may still take effect', async () => {
  const render = worker(prints.Render, {
    deadline: '1s',
    async run(data) {
      if (told.length === 1) throw new Refusal('in-progress', 'This key is in use.');
      if (told.length === 0) await (told.push('begin'), released).then(() => told.push('end'));
      return prints.Rendered(data);
    },
  });
  const printing = saga(prints, 'printing', { input: job, id: 'jobId' }).step(prints.Render, {
    done: prints.Rendered,
    mayStay: true,
  });
  const shred = worker(prints.Shred, { run: prints.Shredded });
  const declared = service(prints, [render, shred, post('/jobs', printing), get('/jobs/{id}', printing)]);
  const replica = await bed.start(declared);
  await order(replica, 'late');
  await bed.clock.sleep(6_000);
  release();
  expect(await ending(bed, replica, '/jobs/late')).toMatchObject({ outcome: 'confirmed' });
  await expectLedgerToHold(bed, declared);
});

/** Starts a process that takes no compensation. */
const startWithoutShredder = (declared: ReturnType<typeof printShop>) =>
  bed.start(declared, {
    ports: ({ tasks }) => ({
      tasks: {
        ...tasks!,
        consume: (queue, ...rest) =>
          queue === 'prints.shred' ? Promise.resolve({ stop: async () => {} }) : tasks!.consume(queue, ...rest),
      },
    }),
  });

test('an old compensation runs soon if its command ends just before the compensation gets its row', async () => {
  const declared = printShop({ deadline: '1d', hangsOnce: true });
  const replica = await startWithoutShredder(declared);
  await order(replica, 'hang');
  await bed.clock.sleep(1_200_000);
  const endingFirst =
    (store: EventStore): EventStore['stepBacklog'] =>
    async (queue, step) => {
      if (queue === 'prints.shred' && step.add?.length && !told.includes('end hang')) {
        release();
        await bed.clock.sleep(1_000);
      }
      return store.stepBacklog(queue, step);
    };
  await bed.start(declared, { ports: ({ store }) => ({ store: { ...store!, stepBacklog: endingFirst(store!) } }) });
  await bed.clock.sleep(10_000);
  expect(of('hang')).toEqual(['begin', 'end', 'shred']);
});

test('no compensation overtakes a call that runs in another process', async () => {
  const declared = printShop({ hangsOnce: true });
  // The second process starts when the first has the call.
  const replica = await startWithoutShredder(declared);
  await order(replica, 'hang');
  await bed.clock.until(() => told.length > 0);
  await bed.start(declared);
  await bed.request(replica, 'POST /jobs/hang/cancel');
  await bed.clock.sleep(120_000);
  expect(of('hang')).toEqual(['begin']);
  release();
  expect(await ending(bed, replica, '/jobs/hang')).toMatchObject({ outcome: 'cancelled' });
  expect(of('hang')).toEqual(['begin', 'end', 'shred']);
  await bed.clock.sleep(40_000);
  await expectLedgerToHold(bed, declared);
});

test('a process that has stood still since it noted a call does not begin it after the undo', async () => {
  const declared = printShop();
  let hasStalled = false;
  const stalling =
    (store: EventStore): EventStore['append'] =>
    async (writes, effects) => {
      const versions = await store.append(writes, effects);
      if (hasStalled || !JSON.stringify(effects?.levels ?? []).includes('begun')) return versions;
      hasStalled = true;
      await bed.clock.sleep(55_000);
      return versions;
    };
  const first = await bed.start(declared, {
    ports: ({ store }) => ({ store: { ...store!, append: stalling(store!) } }),
  });
  await order(first, 'late');
  await bed.clock.until(() => hasStalled);
  // The consumers of the first process take nothing more, as in a freeze.
  void first.service.finishCalls?.(600_000);
  const second = await bed.start(declared);
  await bed.request(second, 'POST /jobs/late/cancel');
  await bed.clock.sleep(120_000);
  expect(of('late')).toEqual(['begin', 'end', 'shred']);
  await expectLedgerToHold(bed, declared);
});

test('a service stops although a call hangs, and the next process finishes the command and undoes it', async () => {
  const declared = printShop({ hangsOnce: true });
  const replica = await bed.start(declared);
  await order(replica, 'hang');
  await bed.clock.until(() => told.length > 0);
  await bed.request(replica, 'POST /jobs/hang/cancel');
  await replica.stop();
  expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
  expect(await ending(bed, await bed.start(declared), '/jobs/hang')).toMatchObject({ outcome: 'cancelled' });
  expect(of('hang')).toEqual(['begin', 'begin', 'end', 'shred']);
  await bed.clock.sleep(40_000);
  await expectLedgerToHold(bed, declared);
});

test('a worker that hangs does not starve the worker that undoes it', async () => {
  const declared = printShop();
  const first = await bed.start(declared);
  for (const jobId of ['hang1', 'hang2', 'hang3', 'hang4', 'hang5', 'hang6']) await order(first, jobId);
  await bed.clock.sleep(8_000);
  await first.stop();
  // Two commands fill the slots of their own queue, and the compensations of the other four would finish theirs.
  const second = await bed.start(declared, { settings: { PREFETCH: 2 } });
  await bed.clock.sleep(90_000);
  await order(second, 'well');
  await bed.request(second, 'POST /jobs/well/cancel');
  expect(await ending(bed, second, '/jobs/well')).toMatchObject({ outcome: 'cancelled', status: 'ended' });
  release();
  await bed.clock.sleep(120_000);
  await expectLedgerToHold(bed, declared);
});

test.each([
  ['at once', 100],
  ['later', 1_000],
])(
  'a job whose start has recorded its call, and that is cancelled %s while it waits for a slot, is never begun',
  async (_, ms) => {
    const declared = printShop();
    const sharedCommits = new SharedCommits(bed.clock);
    const replica = await bed.start(declared, { settings: { PREFETCH: 1 }, ports: () => ({ sharedCommits }) });
    const receipt = () => bed.memory.of('prints').store.levels.get('receipt:prints.printing:render:0:waits')?.data;
    await Promise.all(['hang', 'waits'].map((jobId) => order(replica, jobId)));
    await bed.clock.sleep(ms);
    expect(Object.keys(receipt() as object)).toEqual(ms < 400 ? ['by', 'begun', 'runners'] : []);
    await bed.request(replica, 'POST /jobs/waits/cancel');
    expect(await ending(bed, replica, '/jobs/waits')).toMatchObject({ outcome: 'cancelled' });
    release();
    await ending(bed, replica, '/jobs/hang');
    expect(of('waits')).toEqual([]);
    await expectLedgerToHold(bed, declared);
  },
);

test('a stop lets a long call end, takes no further command, and no compensation overtakes the call meanwhile', async () => {
  const declared = printShop({ hangsOnce: true });
  const replica = await bed.start(declared);
  await order(replica, 'hang');
  await bed.clock.until(() => told.length > 0);
  const finishing = replica.service.finishCalls?.(600_000);
  await order(replica, 'next');
  await bed.clock.sleep(1_000);
  expect(of('next')).toEqual([]);
  const next = await bed.start(declared);
  await bed.request(next, 'POST /jobs/hang/cancel');
  await bed.clock.sleep(60_000);
  expect([signals[0]?.aborted, of('hang').includes('shred')]).toEqual([false, false]);
  release();
  await finishing;
  await replica.stop();
  expect(await ending(bed, next, '/jobs/hang')).toMatchObject({ outcome: 'cancelled' });
  expect(await ending(bed, next, '/jobs/next')).toMatchObject({ outcome: 'confirmed' });
  await bed.clock.sleep(40_000);
  await expectLedgerToHold(bed, declared);
});

test('a stop aborts a call when its time is up', async () => {
  const replica = await bed.start(printShop());
  await order(replica, 'hang');
  await bed.clock.until(() => told.length > 0);
  const began = bed.clock.now();
  await replica.service.finishCalls?.(timeForCalls(60_000, 2_000));
  expect([signals[0]?.aborted, Math.round((bed.clock.now() - began) / 1_000)]).toEqual([true, 53]);
});
