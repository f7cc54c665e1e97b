import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { DEFAULT_RETRY, tasksErrors, type Tasks } from '@tradewind/tasks/port.ts';

const DEAD_LETTERS = 10_000;
const POLL_INTERVAL_MS = 250;
const GIVE_BACK_AFTER_MS = 1_000;
const COPIES_WITHIN_MS = 0.9 * GIVE_BACK_AFTER_MS;
/** Reading a queue ends after this long without a new message. Any delayed retry is delivered within this time. */
const QUIET_MS = DEFAULT_RETRY.maxDelayMs + 5_000;
/** A running service gets this long to empty its queue, and the queue is then read for this long at most. */
const MAX_WAIT_MS = 2_000;

type Watch = { clock: Clock; signal: AbortSignal | undefined };
type Reading = { messages: Envelope[]; unread: number };

/** Reads the queue of a service that may run. If the service keeps up, its queue is not touched: its answers tell all. */
export async function readUnlessDrained(tasks: Tasks, queue: string, watch: Watch): Promise<Reading> {
  if (await waitUntilDrained(tasks, queue, watch, MAX_WAIT_MS)) return { messages: [], unread: 0 };
  return readQueue(tasks, queue, watch, MAX_WAIT_MS);
}

/** @returns whether the queue was empty at some moment within the time. */
export async function waitUntilDrained(
  tasks: Tasks,
  queue: string,
  { clock, signal }: Watch,
  withinMs: number,
): Promise<boolean> {
  for (const end = clock.elapsed() + withinMs; await countWaiting(tasks, queue); signal?.throwIfAborted()) {
    if (clock.elapsed() >= end) return false;
    await clock.sleep(POLL_INTERVAL_MS, signal);
  }
  return true;
}

/** Reads a queue's dead letters. A queue that is lost has none. */
export async function readDeadLetters(tasks: Tasks, queue: string): Promise<Envelope[]> {
  try {
    return (await tasks.deadLetters(queue, DEAD_LETTERS)).map(({ envelope }) => envelope);
  } catch (error) {
    if (tasksErrors.is(error, 'queue-unknown')) return [];
    throw error;
  }
}

/**
 * Reads the messages that wait in a queue. A broker shows a message only by delivering it, so
 * each is requeued, without using up an attempt.
 * @returns the messages, and how many more the queue seems to have.
 */
export async function readQueue(
  tasks: Tasks,
  queue: string,
  { clock, signal }: Watch,
  withinMs = Infinity,
): Promise<Reading> {
  const depth = await countWaiting(tasks, queue);
  if (depth === undefined || (depth === 0 && tasks.features.exactDepths)) return { messages: [], unread: 0 };
  // A command that was sent again is in the queue twice under one id, but with another time.
  const seen = new Map<string, { envelope: Envelope; copies: number; deliveredAt: number[] }>();
  let read = 0;
  const begunAt = clock.elapsed();
  let newsAt = begunAt;
  const consumer = await tasks.consume(queue, { prefetch: 200 }, async ({ envelope }) => {
    const key = `${envelope.time} ${envelope.id}`;
    const now = clock.elapsed();
    const { copies = 0, deliveredAt = [] } = seen.get(key) ?? {};
    // A relay may publish one command twice. If the same message arrives before the requeued one is due again, it is
    // such a duplicate, and is counted.
    const recent = [...deliveredAt.filter((at) => now - at < COPIES_WITHIN_MS), now];
    if (recent.length > copies) [read, newsAt] = [read + 1, now];
    seen.set(key, { envelope, copies: Math.max(copies, recent.length), deliveredAt: recent });
    return { type: 'retry', reason: 'read by a recovery', uncounted: true, delayMs: GIVE_BACK_AFTER_MS };
  });
  try {
    return await waitForAll();
  } finally {
    await consumer.stop();
  }

  async function waitForAll(): Promise<Reading> {
    for (;;) {
      await clock.sleep(POLL_INTERVAL_MS, signal);
      signal?.throwIfAborted();
      const quietMs = clock.elapsed() - newsAt;
      const waiting = Math.min(depth ?? 0, (await countWaiting(tasks, queue)) ?? 0);
      const takenMs = clock.elapsed() - begunAt;
      // A queue to which running services send may never fall quiet.
      const hasAll = read >= waiting && (quietMs >= POLL_INTERVAL_MS || takenMs >= MAX_WAIT_MS);
      if (hasAll || quietMs >= QUIET_MS || takenMs >= withinMs)
        return { messages: [...seen.values()].map(({ envelope }) => envelope), unread: Math.max(0, waiting - read) };
    }
  }
}

/** Counts the messages of a queue that are not settled; undefined if the client does not know the queue. */
export async function countWaiting(tasks: Tasks, queue: string): Promise<number | undefined> {
  const depth = (await tasks.depths()).find((each) => each.queue === queue);
  return depth && (depth.ready ?? 0) + (depth.unsettled ?? 0) + (depth.retrying ?? 0);
}
