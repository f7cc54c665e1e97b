import type { Clock } from '@tradewind/chassis/clock.ts';
import { messageFields } from '@tradewind/chassis/log-fields.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import type { EventStore, Timer } from '@tradewind/event-store/port.ts';
import type { TimerData } from './timer.ts';

interface Parts {
  store: Pick<EventStore, 'dueTimers' | 'rescheduleTimersAfter'>;
  clock: Clock;
  logger: Logger;
  intervalMs: number;
  /**
   * How long a timer runs: usually, and at most. One that is due later was set by a clock that was ahead, and is set
   * again.
   */
  duration: { usuallyMs: number; mostMs: number };
}

const BATCH_SIZE = 100;
const RESCHEDULE_INTERVAL_MS = 10_000;

/**
 * Polls due timers. A timer stays due until an append of `handle` replaces or clears it, so a crash loses none.
 * Replicas may poll at the same time.
 */
export function startTimerPoller(
  { store, clock, logger, intervalMs, duration }: Parts,
  handle: (timer: Timer) => Promise<void>,
): Stoppable {
  const stopping = new AbortController();
  let hastenAt = -Infinity;

  async function round(): Promise<void> {
    const now = clock.now();
    if (clock.elapsed() >= hastenAt) {
      await store.rescheduleTimersAfter(now + duration.mostMs, now + duration.usuallyMs);
      hastenAt = clock.elapsed() + RESCHEDULE_INTERVAL_MS;
    }
    const due = await store.dueTimers(now, BATCH_SIZE);
    await Promise.all(
      due.map((timer) =>
        handle(timer).catch((error: unknown) =>
          logger.warn(
            { err: error, timer: timer.id, ...describeTimer(timer) },
            'a due timer was not handled and stays due',
          ),
        ),
      ),
    );
  }

  async function loop(): Promise<void> {
    while (!stopping.signal.aborted) {
      await round().catch((error: unknown) => logger.warn({ err: error }, 'due timers cannot be read'));
      await clock.sleep(intervalMs, stopping.signal);
    }
  }

  const ended = loop();
  return {
    async stop() {
      stopping.abort();
      await ended;
    },
  };
}

function describeTimer({ id, data }: Timer): object {
  const { traceparent, id: correlationid = id } = Object(data) as TimerData;
  return messageFields({ traceparent, correlationid });
}
