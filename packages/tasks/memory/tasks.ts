import type { Clock } from '@tradewind/chassis/clock.ts';
import { messageFields } from '@tradewind/chassis/log-fields.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { DeliveryWorker, type InFlightDelivery } from '../delivery-worker.ts';
import { decodeTask, encodeTask } from '../message.ts';
import {
  tasksErrors,
  type Consumer,
  type DeadLetter,
  type Delivery,
  type Task,
  type Tasks,
  type TasksFeatures,
  type Topology,
  type DeliveryOutcome,
} from '../port.ts';
import { attemptsOf, decideSettlement } from '../settlement.ts';
import { deadCountsIn } from '../dead-counts.ts';
import { SiftedLetters } from '../sift.ts';
import { assertOwnQueue, queueChannel, requireQueue, routeToQueues, splitTemporaryQueues } from '../topology.ts';
import { DurableTasks } from './durable.ts';
import { MemorySession } from './session.ts';
import type { StoredTask } from './queue.ts';

export interface MemoryTasksOptions {
  clock: Clock;
  random: Random;
  /** The state that an earlier client left behind, or that several clients share. */
  durable?: DurableTasks;
  /** Wakeups between the clients that share `durable`, which has its own by default. */
  wakeup?: Wakeup;
  logger?: Logger;
  /** A client without a heartbeat for this long counts as dead, and its messages are redelivered. Default 5 s. */
  sessionMs?: number;
}

export interface MemoryTasks extends Tasks {
  discard: NonNullable<Tasks['discard']>;
  /** Ends this client without notice, as a broken connection does: its messages are redelivered at once. */
  crash(): void;
  /**
   * Makes the broker declare this client dead while it keeps running, so its messages are redelivered to any consumer.
   */
  expireSession(): void;
  /** Takes the ready messages of this client's queues at once, as the commit that has sent them does on one database. */
  claim(): void;
  delayOf(queue: string): number;
  /** Whether any handler is running. */
  busy(): boolean;
}

export const memoryTasksFeatures: TasksFeatures = {
  adapter: 'memory',
  durable: false,
  processes: false,
  retryKeepsOrder: true,
  wholeBatches: true,
  exactDepths: true,
};

/**
 * Creates work queues in memory, as deterministic as their clock. Each operation is atomic; deliveries are timers of
 * the clock. The other clients declare a client dead if its clock stops.
 */
export function memoryTasks(options: MemoryTasksOptions): MemoryTasks {
  const client = new MemoryTasksClient(options);
  return {
    features: memoryTasksFeatures,
    declare: async (topology) => client.declare(topology),
    publish: async (messages) => client.publish(messages),
    consume: async (queue, { prefetch }, handle) => client.consume(queue, prefetch, handle),
    depths: async () => client.depths(),
    countDeadLetters: async (queues) => deadCountsIn(client.depths(), queues),
    deadLetters: async (queue, limit, sift) => client.deadLetters(queue, new SiftedLetters(limit, sift)),
    addDeadLetter: async (queue, letter) => client.addDeadLetter(queue, letter),
    redrive: async (queue, ids) => client.redrive(queue, ids),
    discard: async (queue, ids) => client.discard(queue, ids),
    close: () => client.close(),
    crash: () => client.crash(),
    expireSession: () => client.expireSession(),
    claim: () => client.claim(),
    delayOf: (queue) => client.delayOf(queue),
    busy: () => client.busy(),
  };
}

interface RunningConsumer {
  queue: string;
  worker: DeliveryWorker;
  stop(): Promise<void>;
}

class MemoryTasksClient {
  readonly #options: MemoryTasksOptions;
  readonly #durable: DurableTasks;
  readonly #wakeup: Wakeup;
  readonly #session: MemorySession;
  readonly #consumers = new Set<RunningConsumer>();
  readonly #temporary = new Map<string, Topology>();
  #cancelDelivery: (() => void) | undefined;
  #cancelDue: () => void = () => undefined;
  #over = false;

  constructor(options: MemoryTasksOptions) {
    const { clock, durable = new DurableTasks(), wakeup = durable.wakeup, sessionMs = 5_000 } = options;
    this.#options = options;
    this.#durable = durable;
    this.#wakeup = wakeup;
    this.#session = new MemorySession({
      clock,
      durable,
      sessionMs,
      onReplaced: () => this.#redeclareTemporary(),
      onOthersExpired: () => this.#wake(durable.queues.keys()),
      onHeartbeat: () => this.#deliverSoon(), // Each heartbeat also delivers, since a wakeup may have been lost.
    });
  }

  declare(topology: Topology): void {
    this.#assertOpen();
    const temporary = splitTemporaryQueues(topology);
    this.#durable.declare(topology, temporary.size > 0 ? this.#session.id : 0);
    for (const [queue, part] of temporary) this.#temporary.set(queue, part);
  }

  publish(messages: Task[]): void {
    this.#assertOpen();
    const copies = messages.flatMap((task) => {
      const line = encodeTask(task);
      return routeToQueues(this.#durable, task.exchange, task.routingKey).map((queue) => ({ queue, line }));
    });
    for (const { queue, line } of copies) this.#durable.enqueue(queue, line);
    this.#wake(copies.map(({ queue }) => queue));
  }

  consume(queue: string, prefetch: number, handle: (delivery: Delivery) => Promise<DeliveryOutcome>): Consumer {
    this.#assertOpen();
    assertOwnQueue(queue, requireQueue(this.#durable, queue), this.#session.id);
    const worker = new DeliveryWorker({
      prefetch,
      handle,
      onOutcome: (item, outcome) => this.#settle(item, outcome),
    });
    const unlisten = this.#wakeup.listen(queueChannel(queue), () => this.#deliverSoon());
    const consumer: RunningConsumer = {
      queue,
      worker,
      stop: async () => {
        unlisten();
        await worker.stop();
        this.#consumers.delete(consumer);
        this.#dropTemporary(queue);
      },
    };
    this.#consumers.add(consumer);
    this.#deliverSoon();
    return { stop: () => consumer.stop() };
  }

  depths() {
    const now = this.#options.clock.now();
    return [...this.#durable.queues.values()]
      .map((queue) => queue.depth(now))
      .sort((a, b) => (a.queue < b.queue ? -1 : 1));
  }

  deadLetters(queue: string, list: SiftedLetters) {
    for (const { task, reason, attempts, at } of requireQueue(this.#durable, queue).dead)
      if (!list.add({ id: String(task.id), reason, attempts, at, ...decodeTask(task.line) })) break;
    return list.kept;
  }

  addDeadLetter(queue: string, { reason, attempts, ...task }: Omit<DeadLetter, 'id' | 'at'>): void {
    this.#assertOpen();
    this.#durable.addDead(queue, encodeTask(task), { reason, attempts, at: this.#options.clock.now() });
  }

  redrive(queue: string, ids: string[] | undefined): number {
    const revived = requireQueue(this.#durable, queue).takeDead(ids);
    for (const { line } of revived) this.#durable.enqueue(queue, line);
    this.#wake([queue]);
    return revived.length;
  }

  discard(queue: string, ids: string[]): number {
    return requireQueue(this.#durable, queue).takeDead(ids).length;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#consumers].map((consumer) => consumer.stop()));
    this.#end();
  }

  crash(): void {
    this.#end();
    this.#wake(this.#durable.queues.keys());
  }

  expireSession(): void {
    this.#durable.endSession(this.#session.id);
    this.#wake(this.#durable.queues.keys());
  }

  claim(): void {
    if (!this.#over) this.#deliver();
  }

  delayOf(queue: string): number {
    const hasSlot = [...this.#consumers].some((consumer) => consumer.queue === queue && consumer.worker.freeSlots > 0);
    return hasSlot && this.#durable.queues.get(queue)?.depth(this.#options.clock.now()).ready === 0 ? 0 : Infinity;
  }

  busy(): boolean {
    return [...this.#consumers].some(({ worker }) => !worker.inFlight[Symbol.iterator]().next().done);
  }

  #end(): void {
    this.#over = true;
    this.#consumers.clear();
    this.#cancelDelivery?.();
    this.#cancelDue();
    this.#session.end();
  }

  #assertOpen(): void {
    if (this.#over) throw tasksErrors.error('tasks-unavailable', 'the connection is closed');
    this.#session.renewIfExpired();
  }

  #wake(queues: Iterable<string>): void {
    for (const queue of new Set(queues)) this.#wakeup.wake(queueChannel(queue));
  }

  /** Deletes a temporary queue when its last consumer has gone. */
  #dropTemporary(queue: string): void {
    if (
      this.#over ||
      [...this.#consumers].some((consumer) => consumer.queue === queue) ||
      !this.#temporary.delete(queue)
    )
      return;
    this.#durable.dropQueue(queue);
  }

  /**
   * Schedules deliveries on a timer, so that none happens within another call, or to a client whose clock has stopped.
   */
  #deliverSoon(): void {
    if (this.#over) return;
    this.#cancelDelivery ??= this.#options.clock.after(0, () => {
      this.#cancelDelivery = undefined;
      this.#deliver();
    });
  }

  #deliver(): void {
    this.#session.renewIfExpired();
    const now = this.#options.clock.now();
    let due = Infinity;
    for (const { queue: name, worker } of this.#consumers) {
      const queue = this.#durable.queues.get(name);
      if (!queue || worker.freeSlots === 0) continue;
      for (const task of queue.take(this.#session.id, now, worker.freeSlots))
        worker.start(this.#toInFlight(name, task));
      due = Math.min(due, queue.nextDueAt ?? Infinity);
    }
    this.#cancelDue();
    if (due < Infinity) this.#cancelDue = this.#options.clock.after(due - now, () => this.#deliver());
  }

  #toInFlight(queue: string, { id, line, attempt, retries, redelivered }: StoredTask): InFlightDelivery {
    return {
      id,
      session: this.#session.id,
      retries,
      delivery: { queue, ...decodeTask(line), ...attemptsOf({ attempt, retries }), redelivered },
    };
  }

  #settle(
    { id, session, retries, delivery: { queue: name, attempt, envelope } }: InFlightDelivery,
    outcome: DeliveryOutcome,
  ): void {
    const { clock, random, logger } = this.#options;
    const queue = this.#durable.queues.get(name);
    const settled = queue?.settle(
      session,
      id,
      decideSettlement(outcome, { attempt, retries }, queue.retry, random),
      clock.now(),
    );
    if (!settled)
      logger?.warn({ queue: name, id, ...messageFields(envelope) }, 'settled too late: another consumer has the task');
    this.#deliverSoon();
  }

  #redeclareTemporary(): void {
    this.#options.logger?.warn('this client was taken for dead: its deliveries come again');
    for (const topology of this.#temporary.values()) this.#durable.declare(topology, this.#session.id);
    this.#deliverSoon();
  }
}
