import { expect, test } from '@jest/globals';
import type { JobKind } from '@tradewind/chassis/clock.ts';
import { jobOf } from '@tradewind/chassis/scheduler/job.ts';
import { Scheduler } from '@tradewind/chassis/scheduler/scheduler.ts';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { JobSignals } from './job-signals.ts';

/** Starts two busy processes whose messages reach each other. */
function setUp() {
  const clock = new VirtualClock();
  const receivers = new Set<(message: string) => void>();
  const open = (holder: string) => {
    const scheduler = new Scheduler(clock);
    const channel = (_: string, own: (message: string) => void) => {
      receivers.add(own);
      const send = (messages: Iterable<string>) => {
        for (const message of messages) for (const each of receivers) if (each !== own) each(message);
      };
      return { send, close: async () => undefined };
    };
    const jobs = new JobSignals({ channel, on: () => () => undefined }, scheduler, holder);
    const { stop } = scheduler.watch([{ kinds: ['service', 'roster'], find: async () => [[]] }]);
    return { jobs, stop, isAwake: (kind: JobKind, name: string) => jobOf(scheduler.clock, kind, name).isAwake() };
  };
  const [own, other] = [open('1'), open('2')];
  const pollFor = async (seconds: number, hasOtherStarted: boolean) => {
    for (let left = seconds; left > 0; left -= 1) {
      other.jobs.review(['1'], hasOtherStarted);
      own.jobs.review(['2'], true);
      await clock.sleep(1_000);
    }
  };
  return { own, other, pollFor, stop: () => Promise.all([own.stop(), other.stop()]) };
}

test('the rosters stay awake beside a process until it says that it has started', async () => {
  const { own, pollFor, stop } = setUp();
  await pollFor(60, false);
  expect(own.isAwake('roster', 'rooms')).toBe(true);
  await pollFor(5, true);
  expect(own.isAwake('roster', 'rooms')).toBe(false);
  await stop();
});

test('a write in one process wakes its service in the other, and no further service', async () => {
  const { own, other, pollFor, stop } = setUp();
  await pollFor(5, true);
  other.jobs.wake('rooms');
  expect([own.isAwake('service', 'rooms'), own.isAwake('service', 'bookings')]).toEqual([true, false]);
  await stop();
});
