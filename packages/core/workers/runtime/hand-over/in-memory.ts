import type { Clock } from '@tradewind/chassis/clock.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { EventStore, OutgoingTask } from '@tradewind/event-store/port.ts';
import { Admission } from '@tradewind/resilience/admission.ts';
import { refusal } from '@tradewind/resilience/errors.ts';
import type { Delivery, DeliveryOutcome, Tasks } from '@tradewind/tasks/port.ts';

/** A command that gets no slot within this time goes to its queue, where another process can take it. */
const WAITS_FOR_SLOT_MS = 250;
/** The broker cannot see the slots that handed-over commands take. So only a worker whose last call was this quick gets any. */
const QUICK_MS = 1_000;

/** The delay is fixed, since the queue's own grows with each return, and would outlast the step's timeout. */
const NO_SLOT = { type: 'retry', reason: 'no slot was free', delayMs: 100, uncounted: true, postponed: true } as const;

type Handle = (delivery: Delivery) => Promise<DeliveryOutcome>;

/**
 * Hands a command that is marked `isHandedOver` to the worker in this process after its commit, and not to the outbox. Whatever
 * is not done at once goes to the outbox after all. If the process dies, the saga's timer sends the command again.
 */
export class InMemoryHandOver {
  readonly #store: Pick<EventStore, 'append'>;
  readonly #runtime: ServiceRuntime;
  readonly #lines = new Map<string, Line>();

  constructor(store: Pick<EventStore, 'append'>, runtime: ServiceRuntime) {
    this.#store = store;
    this.#runtime = runtime;
  }

  /** See `Tasks.delayOf`. */
  delayOf(queue: string): number {
    return this.#lines.get(queue)?.delayMs ?? Infinity;
  }

  takeFromAppend(append: EventStore['append']): EventStore['append'] {
    return (writes, effects) => {
      const own = effects?.tasks?.filter(({ isHandedOver }) => isHandedOver) ?? [];
      if (own.length === 0) return append(writes, effects);
      const others = effects?.tasks?.filter(({ isHandedOver }) => !isHandedOver);
      return append(writes, { ...effects, tasks: others }).then((versions) => {
        for (const task of own) this.#handOver(task);
        return versions;
      });
    };
  }

  deliverBeside(consume: Tasks['consume']): Tasks['consume'] {
    return async (queue, options, handle) => {
      const line = new Line(options.prefetch, handle, this.#runtime.clock);
      const consumer = await consume(queue, options, (delivery) => line.handle(delivery));
      this.#lines.set(queue, line);
      const stop = async () => {
        this.#lines.delete(queue);
        await Promise.all([consumer.stop(), line.drained()]);
      };
      return { stop };
    };
  }

  #handOver(task: OutgoingTask): void {
    const line = this.#lines.get(task.routingKey);
    if (line) line.take(task, () => this.#enqueue(task));
    else void this.#enqueue(task);
  }

  async #enqueue({ exchange, routingKey, envelope }: OutgoingTask): Promise<void> {
    try {
      await this.#store.append([], { tasks: [{ exchange, routingKey, envelope }] });
    } catch (err) {
      const text = 'a command for this process was not queued, and waits for the timeout of its step';
      this.#runtime.logger.warn({ err, queue: routingKey }, text);
    }
  }
}

/** Gives the slots of one consumer to its queue's commands and to handed-over ones, in the order of their arrival. */
class Line {
  readonly #handle: Handle;
  readonly #clock: Clock;
  readonly #slots: Admission;
  readonly #taken = new Set<Promise<unknown>>();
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

  take(task: OutgoingTask, enqueue: () => Promise<void>): void {
    // The worker gets a copy, as it does from a queue.
    const copy = JSON.parse(JSON.stringify(task)) as OutgoingTask;
    const handling = this.handle({ ...copy, queue: task.routingKey, attempt: 1, redelivered: false })
      .catch(() => undefined)
      .then((outcome) => (outcome?.type === 'done' ? undefined : enqueue()))
      .finally(() => this.#taken.delete(handling));
    this.#taken.add(handling);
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
    return Promise.all(this.#taken);
  }
}
