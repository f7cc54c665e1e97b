import type { Clock } from '@tradewind/chassis/clock.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { EventStore, OutgoingTask } from '@tradewind/event-store/port.ts';
import { Admission } from '@tradewind/resilience/admission.ts';
import { refusal } from '@tradewind/resilience/errors.ts';
import type { Delivery, DeliveryOutcome, Tasks } from '@tradewind/tasks/port.ts';

/** A command that gets no slot within this time goes to its queue, where another process can take it. */
const WAITS_FOR_SLOT_MS = 250;
/** The broker cannot see the slots that kept commands take. So only a worker whose last call was this quick keeps any. */
const QUICK_MS = 1_000;

/** The delay is fixed, since the queue's own grows with each return, and would outlast the step's timeout. */
const NO_SLOT = { type: 'retry', reason: 'no slot was free', delayMs: 100, uncounted: true, postponed: true } as const;

type Handle = (delivery: Delivery) => Promise<DeliveryOutcome>;

/**
 * Hands a command that is marked `isKept` to the worker in this process after its commit, and not to the outbox. Whatever
 * is not done at once goes to the outbox after all. If the process dies, the saga's timer sends the command again.
 */
export function keepOwnCommands<Ports extends { store?: EventStore | undefined; tasks?: Tasks | undefined }>(
  ports: Ports,
  { clock, logger }: ServiceRuntime,
): Ports {
  const { store, tasks } = ports;
  if (!store || !tasks) return ports;
  const lines = new Map<string, Line>();
  const enqueue = ({ exchange, routingKey, envelope }: OutgoingTask) =>
    store
      .append([], { tasks: [{ exchange, routingKey, envelope }] })
      .catch((error: unknown) =>
        logger.warn(
          { err: error, queue: routingKey },
          'a kept command was not queued, and waits for the timeout of its step',
        ),
      );

  const append: EventStore['append'] = (writes, effects) => {
    const kept = effects?.tasks?.filter(({ isKept }) => isKept) ?? [];
    if (kept.length === 0) return store.append(writes, effects);
    return store
      .append(writes, { ...effects, tasks: effects?.tasks?.filter(({ isKept }) => !isKept) })
      .then((versions) => {
        for (const task of kept) void (lines.get(task.routingKey)?.keep(task, enqueue) ?? enqueue(task));
        return versions;
      });
  };

  const consume: Tasks['consume'] = async (queue, options, handle) => {
    const line = new Line(options.prefetch, handle, clock);
    const consumer = await tasks.consume(queue, options, (delivery) => line.handle(delivery));
    lines.set(queue, line);
    return { stop: async () => void (lines.delete(queue), await Promise.all([consumer.stop(), line.drained()])) };
  };

  const delayOf = (queue: string) => lines.get(queue)?.delayMs ?? Infinity;
  return { ...ports, store: { ...store, append }, tasks: { ...tasks, consume, delayOf } };
}

/** Gives the slots of one consumer to its queue's commands and to kept ones, in the order of their arrival. */
class Line {
  readonly #handle: Handle;
  readonly #clock: Clock;
  readonly #slots: Admission;
  readonly #kept = new Set<Promise<unknown>>();
  #lastBeganAt = 0;
  #isQuick = false;

  constructor(slots: number, handle: Handle, clock: Clock) {
    this.#slots = new Admission({ clock, limit: slots, queue: Infinity, refuse: () => refusal('bulkhead-full', 0) });
    this.#handle = handle;
    this.#clock = clock;
  }

  /** See `Tasks.delayOf`. */
  get delayMs(): number {
    if (!this.#isQuick) return Infinity;
    return this.#slots.isFree ? 0 : 1 + Math.max(this.#slots.waitedMs, this.#clock.elapsed() - this.#lastBeganAt);
  }

  keep(task: OutgoingTask, enqueue: (task: OutgoingTask) => Promise<unknown>): Promise<unknown> {
    // The worker gets a copy, as it does from a queue.
    const copy = JSON.parse(JSON.stringify(task)) as OutgoingTask;
    const handling = this.handle({ ...copy, queue: task.routingKey, attempt: 1, redelivered: false })
      .catch(() => undefined)
      .then((outcome) => outcome?.type === 'done' || enqueue(task))
      .finally(() => this.#kept.delete(handling));
    this.#kept.add(handling);
    return handling;
  }

  async handle(delivery: Delivery): Promise<DeliveryOutcome> {
    const waiting = this.#slots.enter({ deadline: this.#clock.now() + WAITS_FOR_SLOT_MS });
    const refused = waiting && (await waiting.catch(() => NO_SLOT));
    if (refused) return refused;
    const beganAt = (this.#lastBeganAt = this.#clock.elapsed());
    try {
      return await this.#handle(delivery);
    } finally {
      this.#isQuick = this.#clock.elapsed() - beganAt <= QUICK_MS;
      this.#slots.leave();
    }
  }

  drained(): Promise<unknown> {
    return Promise.all(this.#kept);
  }
}
