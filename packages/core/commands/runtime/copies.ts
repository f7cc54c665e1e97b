import type { Clock } from '@tradewind/chassis/clock.ts';
import { DEFAULT_RETRY, type Delivery, type DeliveryOutcome, type Tasks } from '@tradewind/tasks/port.ts';
import { isSentOnce } from './senders.ts';

/** A copy that is due counts as lost after its delay has passed once more, as it may on RabbitMQ, and then this time. */
const LATE_MS = 10_000;
const MAX_REMEMBERED = 100_000;
const DROPPED: DeliveryOutcome = { type: 'done' };

/** The oldest copy of a command that this process has sent back to its queue. Its times are on the monotonic clock. */
interface Waiting {
  /** The time of the copy's envelope, which tells it from the other copies. */
  sentAt: string;
  dueAt: number;
  lostAt: number;
}

/**
 * Wraps a service's work queue so that a command which a saga keeps sending waits there only once. A copy is dropped only in
 * favour of an older one, so no process drops the oldest. If that one is lost, the saga's next copy takes its place.
 * @param queues the service's command queues
 */
export function dropCopies<Ports extends { tasks?: Tasks | undefined }>(
  ports: Ports,
  queues: string[],
  clock: Clock,
): Ports {
  const { tasks } = ports;
  if (!tasks || queues.length === 0) return ports;
  const consume: Tasks['consume'] = (queue, options, handle) => {
    if (!queues.includes(queue)) return tasks.consume(queue, options, handle);
    const copies = new WaitingCopies(clock);
    return tasks.consume(queue, options, (delivery) =>
      copies.isAhead(delivery)
        ? Promise.resolve(DROPPED)
        : handle(delivery).then((outcome) => copies.settle(delivery, outcome)),
    );
  };
  return { ...ports, tasks: { ...tasks, consume } };
}

/** Whether the queue makes a dead letter of a delivery with this outcome. Command queues have the default policy. */
export function isFatal({ attempt }: Delivery, outcome: DeliveryOutcome): boolean {
  if (outcome.type !== 'retry') return outcome.type === 'dead';
  return !outcome.uncounted && attempt >= DEFAULT_RETRY.attempts;
}

/** Remembers the commands that wait in one queue. Each process learns of them as they come by, which costs no statement. */
class WaitingCopies {
  readonly #clock: Clock;
  readonly #waiting = new Map<string, Waiting>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether a delivery would run ahead of an older copy, whose wait is not over. */
  isAhead({ envelope: { id, time } }: Delivery): boolean {
    const known = this.#waiting.get(id);
    return known !== undefined && known.sentAt < time && this.#clock.elapsed() < known.dueAt;
  }

  /** Returns the outcome for the queue, in which a copy does not wait beside an older one. */
  settle(delivery: Delivery, outcome: DeliveryOutcome): DeliveryOutcome {
    const { id, time } = delivery.envelope;
    const known = this.#waiting.get(id);
    if (outcome.type !== 'retry' || isFatal(delivery, outcome)) {
      if (known?.sentAt === time) this.#waiting.delete(id);
      return outcome;
    }
    if (known && known.sentAt < time && this.#clock.elapsed() < known.lostAt) return DROPPED;
    if (!isSentOnce(id)) this.#remember(id, time, outcome.delayMs);
    return outcome;
  }

  /** @param delayMs undefined if the queue chooses the delay. */
  #remember(id: string, sentAt: string, delayMs: number | undefined): void {
    const now = this.#clock.elapsed();
    const longestMs = delayMs ?? DEFAULT_RETRY.maxDelayMs;
    const lostAt = now + longestMs + Math.min(longestMs, DEFAULT_RETRY.maxDelayMs) + LATE_MS;
    this.#waiting.delete(id);
    this.#waiting.set(id, { sentAt, dueAt: now + (delayMs ?? 0), lostAt });
    // The entries of commands that other processes have finished are the first in the map.
    for (const [first, entry] of this.#waiting) {
      if (entry.lostAt > now && this.#waiting.size <= MAX_REMEMBERED) return;
      this.#waiting.delete(first);
    }
  }
}
