import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { sleepBy, type Job, type JobKind } from '../clock.ts';
import { jobOf } from './job.ts';
import { Scheduler } from './scheduler.ts';

/** Returns a scan that can find the work of these kinds, and wakes no job. */
const scanOf = (hasWork: () => Promise<boolean>, kinds: JobKind[] = []) => [
  { kinds, find: async () => ((await hasWork()) ? [[]] : []) },
];

function setUp() {
  const real = new VirtualClock();
  const scheduler = new Scheduler(real);
  const began = real.now();
  const fired: Record<string, number> = {};
  const note = (name: string) => () => void (fired[name] = real.now() - began);
  return { real, scheduler, fired, note, polling: jobOf(scheduler.clock) };
}

test('a rest holds back polls until shortly after it ends, and no other timer', async () => {
  const { real, scheduler, fired, note, polling } = setUp();
  scheduler.restAfter(0);
  polling.after(100, note('quick poll'));
  void sleepBy(polling.after, 2_000).then(note('heartbeat'));
  polling.after(90_000, note('not due yet'));
  scheduler.clock.after(500, note('deadline'));
  await real.sleep(60_000);
  expect(fired).toEqual({ deadline: 500 });
  scheduler.wakeProcess();
  await real.sleep(60_000);
  expect(fired).toEqual({ deadline: 500, 'quick poll': 60_100, heartbeat: 60_250, 'not due yet': 90_000 });
});

test('a poll that is held back can be cancelled, and its sleep ends with its signal', async () => {
  const { real, scheduler, fired, note, polling } = setUp();
  scheduler.restAfter(0);
  const cancel = polling.after(10, note('cancelled'));
  const stopping = new AbortController();
  void sleepBy(polling.after, 10, stopping.signal).then(note('stopped'));
  await real.sleep(1_000);
  cancel();
  stopping.abort();
  await real.sleep(0);
  scheduler.wakeProcess();
  await real.sleep(1_000);
  expect(fired).toEqual({ stopped: 1_000 });
});

test('a rest begins only after a quiet time', async () => {
  const { real, scheduler } = setUp();
  await real.sleep(5_000);
  scheduler.wakeProcess();
  await real.sleep(999);
  scheduler.restAfter(1_000);
  expect(scheduler.isResting).toBe(false);
  await real.sleep(1);
  scheduler.restAfter(1_000);
  expect(scheduler.isResting).toBe(true);
});

test('a rest can leave slow polls alone', async () => {
  const real = new VirtualClock();
  const scheduler = new Scheduler(real, { holdsBelowMs: 1_000 });
  const fired: number[] = [];
  scheduler.restAfter(0);
  for (const ms of [999, 1_000]) jobOf(scheduler.clock).after(ms, () => void fired.push(ms));
  await real.sleep(60_000);
  expect(fired).toEqual([1_000]);
});

test('a scan that hangs ends a rest, and none begins for a while after it', async () => {
  const { real, scheduler } = setUp();
  let scanMs = 0;
  const watching = scheduler.watch(scanOf(() => real.sleep(scanMs).then(() => false)));
  await real.sleep(2_000);
  expect(scheduler.isResting).toBe(true);
  scanMs = 5_000;
  await real.sleep(2_000);
  expect(scheduler.isResting).toBe(false);
  scanMs = 0;
  await real.sleep(10_000);
  expect(scheduler.isResting).toBe(false);
  await real.sleep(10_000);
  expect(scheduler.isResting).toBe(true);
  await watching.stop();
});

/** Polls at an interval. @returns a function that counts the polls within a time */
function pollOn(real: VirtualClock, clock: Job, everyMs: number) {
  let polls = 0;
  const poll = () => ((polls += 1), clock.after(everyMs, poll));
  clock.after(everyMs, poll);
  return async (withinMs: number) => {
    const before = polls;
    await real.sleep(withinMs);
    return polls - before;
  };
}

test('in a busy process, only the jobs with work poll, and those that no scan watches', async () => {
  const { real, scheduler } = setUp();
  const watching = scheduler.watch([
    { kinds: ['timers', 'service'], find: async () => [[{ kind: 'timers', name: 'busy' }]] },
  ]);
  const clocks = [
    jobOf(scheduler.clockOf('busy'), 'timers'),
    jobOf(scheduler.clockOf('quiet'), 'timers'),
    jobOf(scheduler.clockOf('quiet')),
    jobOf(scheduler.clockOf('quiet'), 'parking'),
  ];
  const counters = clocks.map((clock) => pollOn(real, clock, 250));
  await real.sleep(5_100);
  expect(await Promise.all(counters.map((count) => count(60_000)))).toEqual([240, 0, 0, 240]);
  await watching.stop();
});

test('a slow poll runs after the last work of its job, however long that is over', async () => {
  const { real, scheduler } = setUp();
  const watching = scheduler.watch(scanOf(async () => true, ['service']));
  const count = pollOn(real, jobOf(scheduler.clockOf('rooms')), 30_000);
  await real.sleep(100_000);
  scheduler.wakeJob({ kind: 'service', name: 'rooms' });
  expect([await count(1_000), await count(30_000), await count(600_000)]).toEqual([1, 1, 0]);
  await watching.stop();
});

test('all jobs poll while the scans fail, but a database that is only slow wakes none of them', async () => {
  const real = new VirtualClock();
  const scheduler = new Scheduler(real, { heedsSlowScans: false });
  let scan = () => real.sleep(2_500).then(() => true);
  const watching = scheduler.watch(scanOf(() => scan(), ['timers']));
  const count = pollOn(real, jobOf(scheduler.clockOf('rooms'), 'timers'), 250);
  await real.sleep(5_000);
  expect(await count(60_000)).toBe(0);
  scan = () => Promise.reject(new Error('a table is locked'));
  await real.sleep(10_100);
  expect(await count(10_000)).toBe(40);
  scan = async () => true;
  await real.sleep(5_000);
  expect(await count(60_000)).toBe(0);
  await watching.stop();
});
