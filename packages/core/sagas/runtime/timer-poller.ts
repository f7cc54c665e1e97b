import type { Clock } from '@tradewind/chassis/clock.ts';
import { messageFields } from '@tradewind/chassis/log-fields.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { startJob, type RunningJob } from '@tradewind/chassis/scheduler/job.ts';
import type { Continuity } from '@tradewind/event-store/continuity/port.ts';
import type { EventStore, Timer } from '@tradewind/event-store/port.ts';
import { isOutage } from '@tradewind/log/parking/redelivery.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { OwnOutage } from '../deadlines/limits.ts';
import { sagaErrors } from '../errors.ts';
import type { TimerData } from '../timer.ts';

interface Parts {
  store: Pick<EventStore, 'dueTimers' | 'rescheduleTimersAfter'>;
  continuity?: Pick<Continuity, 'identify'> | undefined;
  clock: Clock;
  logger: Logger;
  intervalMs: number;
  /**
   * The usual and the longest duration of a timer. One that is due later was set by a clock that was ahead, and is set
   * again.
   */
  duration: { usuallyMs: number; mostMs: number };
}

export type TimerPoller = Pick<RunningJob, 'stop' | 'runSoon'>;

const BATCH_SIZE = 100;
const RESCHEDULE_INTERVAL_MS = 10_000;
/** No scan for work finds a timer that is due too late, so there is a round this often even during a rest. */
const RESTING_INTERVAL_MS = 60_000;
/** How long a timer is skipped after its handling failed, and the most timers that are skipped. */
const PASS_OVER_MS = 30_000;
const MAX_PASSED_OVER = 20_000;
const MANY_PASSED_OVER = 1_000;
/** How long a timer is skipped that its handler has put off. */
const LATER_MS = 1_000;
/** The database counts as away if the timers cannot be read for this long. */
const OUTAGE_FROM_MS = 2_000;

/**
 * Polls due timers. A timer stays due until an append of `handle` replaces or clears it, so a crash loses none. One
 * that cannot be handled is passed over for a while, so that it holds up no others. Replicas may poll at the same time.
 */
export function startTimerPoller(
  { store, continuity, clock, logger, intervalMs, duration }: Parts,
  handle: (timer: Timer, outage: OwnOutage | undefined) => Promise<void | 'later'>,
): TimerPoller {
  let hastenAt = -Infinity;
  /** Until when a timer is skipped, by its id. */
  const passedOver = new Map<string, number>();
  let outage: OwnOutage | undefined;
  let knowsOfRestart = false;
  /** When the first read began that has not succeeded since, on the monotonic clock. */
  let askingSince: number | undefined;
  /** The timers that the last round has handled, each with its time. */
  let handledBefore = new Set<string>();

  async function readDue(now: number, after: number | undefined): Promise<Timer[]> {
    const since = (askingSince ??= clock.elapsed());
    if (clock.elapsed() >= hastenAt) {
      await store.rescheduleTimersAfter(now + duration.mostMs, now + duration.usuallyMs);
      hastenAt = clock.elapsed() + RESCHEDULE_INTERVAL_MS;
    }
    const due = await store.dueTimers(now, BATCH_SIZE + passedOver.size, after);
    askingSince = undefined;
    outage ??= { startedAt: clock.now(), databaseBackAt: -Infinity };
    if (clock.elapsed() - since >= OUTAGE_FROM_MS) outage.databaseBackAt = clock.now();
    if (due.length > 0) await learnOfRestart(outage);
    return due;
  }

  /** A restart of the database often restarts the services too, so the poller that comes after it has seen no outage. */
  async function learnOfRestart(known: OwnOutage): Promise<void> {
    if (knowsOfRestart) return;
    const { startedAt = -Infinity } = (await continuity?.identify()) ?? {};
    known.databaseBackAt = Math.max(known.databaseBackAt, Math.min(startedAt, known.startedAt));
    knowsOfRestart = true;
  }

  /**
   * Goes once through the due timers, a page at a time. A full page is followed by the timers of later times, so thousands that
   * are due at one moment, as the ticks of a schedule are, take turns with the others.
   * @returns `again` if timers are left, and this round has made progress
   */
  async function round(signal: AbortSignal): Promise<'again' | undefined> {
    const [now, seen, handled] = [clock.now(), new Set<string>(), new Set<string>()];
    let after: number | undefined;
    while (!signal.aborted) {
      const due = await readDue(now, after);
      for (const { id } of due) seen.add(id);
      const page = pageOf(due);
      const done = (await Promise.all(page.map(attempt))).flat();
      for (const { id, dueAt } of done) handled.add(`${dueAt} ${id}`);
      if (isLast(page, done)) break;
      after = Math.max(...page.map(({ dueAt }) => dueAt));
    }
    for (const id of passedOver.keys()) if (!seen.has(id)) passedOver.delete(id);
    const hasProgressed = [...handled].some((each) => !handledBefore.has(each));
    handledBefore = handled;
    return after !== undefined && hasProgressed ? 'again' : undefined;
  }

  /** Timers that were passed over come last, and only when their time is up. */
  function pageOf(due: Timer[]): Timer[] {
    const fresh = due.filter(({ id }) => !passedOver.has(id));
    const again = due.filter(({ id }) => (passedOver.get(id) ?? Infinity) <= clock.elapsed());
    return [...fresh, ...again].slice(0, BATCH_SIZE);
  }

  /** A round ends with a page that is not full, or when an outage has failed every timer of a page. */
  function isLast(page: Timer[], done: Timer[]): boolean {
    return page.length < BATCH_SIZE || (done.length === 0 && !page.some(({ id }) => passedOver.has(id)));
  }

  /** @returns the timer, if it was handled */
  async function attempt(timer: Timer): Promise<Timer[]> {
    try {
      if ((await handle(timer, outage)) !== 'later') return (passedOver.delete(timer.id), [timer]);
      passOver(timer, LATER_MS);
    } catch (error) {
      logger.warn(
        { err: error, timer: timer.id, ...describeTimer(timer) },
        'a due timer was not handled and stays due',
      );
      const isOwnFault = !isOutage(error) || sagaErrors.is(error, 'saga-step-unknown');
      if (isOwnFault) passOver(timer, PASS_OVER_MS);
    }
    return [];
  }

  function passOver({ id }: Timer, ms: number): void {
    if (passedOver.has(id) || passedOver.size < MAX_PASSED_OVER) passedOver.set(id, clock.elapsed() + ms);
  }

  // Each round reads the skipped timers again.
  const isCostly = () => passedOver.size > MANY_PASSED_OVER;
  const job = startJob(clock, {
    kind: 'timers',
    everyMs: () => (isCostly() ? Math.max(intervalMs, LATER_MS) : intervalMs),
    restsAtMostMs: RESTING_INTERVAL_MS,
    run: round,
    onError: (err) => logger.warn({ err }, 'due timers cannot be read'),
  });
  return { stop: job.stop, runSoon: () => void (isCostly() || job.runSoon()) };
}

function describeTimer({ id, data }: Timer): object {
  const { traceparent, id: correlationid = id } = asRecord(data) as TimerData;
  return messageFields({ traceparent, correlationid });
}
