import type { Clock } from '@tradewind/chassis/clock.ts';
import { jobOf } from '@tradewind/chassis/scheduler/job.ts';
import { DUE_SOON_MS } from '@tradewind/chassis/scheduler/work-scan.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { outboxChannel, type OutboxLane } from './outbox.ts';
import type { StreamWrite } from './port.ts';

/** Events that nobody waits for are published with the next that somebody does wait for, or after this time. */
const UNAWAITED_MS = 50;

/** Whether somebody may be waiting for an event of these writes. */
export function isAwaited(writes: StreamWrite[]): boolean {
  return writes.some(({ events, unawaited = 0 }) => events.length > unawaited);
}

/** Creates the functions by which a store wakes the jobs of its own process after a commit. */
export function createCommitHints({
  name,
  clock,
  wakeup,
  onRelayWoken,
}: {
  name: string;
  clock: Clock;
  wakeup?: Wakeup | undefined;
  onRelayWoken?(lane: OutboxLane): void;
}) {
  const [service, timers] = [jobOf(clock), jobOf(clock, 'timers')];
  let cancelLater: (() => void) | undefined;

  /** The commit has left rows in a lane of the outbox. */
  function wakeRelay(lane: OutboxLane): void {
    if (lane === 'log') {
      cancelLater?.();
      cancelLater = undefined;
    }
    service.wake();
    wakeup?.wake(outboxChannel(name, lane));
    onRelayWoken?.(lane);
  }

  return {
    wakeService: service.wake,
    wakeRelay,
    /** The commit has events, and nobody waits for them. */
    wakeRelayLater(): void {
      cancelLater ??= clock.after(UNAWAITED_MS, () => wakeRelay('log'));
    },
    /** The commit has set timers. The next scan finds those that are not due soon. */
    wakeTimers(firstDueAt: number): void {
      // Nobody listens on this channel, but any hint ends the rest of the process.
      wakeup?.wake(`timers:${name}`);
      if (firstDueAt < clock.now() + DUE_SOON_MS) timers.wake();
    },
  };
}
