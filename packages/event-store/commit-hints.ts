import type { Clock } from '@tradewind/chassis/clock.ts';
import { jobOf } from '@tradewind/chassis/scheduler/job.ts';
import { DUE_SOON_MS } from '@tradewind/chassis/scheduler/work-scan.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { outboxChannel, type OutboxLane } from './outbox.ts';

/** Creates the functions by which a store wakes the jobs of its own process after a commit. */
export function createCommitHints({
  name,
  clock,
  wakeup,
}: {
  name: string;
  clock: Clock;
  wakeup?: Wakeup | undefined;
}) {
  const [service, timers] = [jobOf(clock), jobOf(clock, 'timers')];
  return {
    wakeService: service.wake,
    /** The commit has left rows in a lane of the outbox. */
    wakeRelay(lane: OutboxLane): void {
      service.wake();
      wakeup?.wake(outboxChannel(name, lane));
    },
    /** The commit has set timers. The next scan finds those that are not due soon. */
    wakeTimers(firstDueAt: number): void {
      // Nobody listens on this channel, but any hint ends the rest of the process.
      wakeup?.wake(`timers:${name}`);
      if (firstDueAt < clock.now() + DUE_SOON_MS) timers.wake();
    },
  };
}
