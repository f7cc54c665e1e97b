import type { Clock } from '@tradewind/chassis/clock.ts';
import { tasksErrors } from '@tradewind/tasks/port.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Backlog } from '../plan/lag.ts';
import type { Pace } from '../plan/pace.ts';
import type { Reading } from '../plan/plan.ts';
import { observeReports, type ReportedPace } from '../plan/reported-pace.ts';
import type { QueueDepthSpec } from '../resource/signals.ts';
import { desiredReplicas } from './desired-replicas.ts';
import { Polled } from './polled.ts';
import type { QueueReader } from './queue-reader.ts';
import type { Replicas, SignalSource } from './signal-source.ts';
import type { KeptCommands, WorkerCommands } from './worker-commands.ts';

const COUNT_EVERY_MS = 500;
/** Wait after RabbitMQ refuses a passive declare, since each refusal costs a channel and a line in the server's log. */
const REFUSED_FOR_MS = 60_000;

interface QueueDepthOptions {
  /** The throughput of one replica in an earlier measurement. */
  handledPerSecond?: number | undefined;
  isDamped?: boolean | undefined;
  /** Tells of the commands that have left the queue, and wait in the service's database. */
  kept?: Pick<WorkerCommands, 'of'> | undefined;
}

/**
 * A scaling signal from the depth of one queue. Ready messages are counted at each reconcile, so new work is seen at
 * once. Unacknowledged messages show only in the server's statistics, seconds later; until then the last count stands
 * in for the messages that consumers have taken.
 */
export class QueueDepthSignal implements SignalSource {
  readonly #spec: QueueDepthSpec;
  readonly #queues: QueueReader;
  readonly #clock: Clock;
  readonly #messages: Polled<number>;
  readonly #handled: Polled<number>;
  readonly #known: number | undefined;
  readonly #kept: QueueDepthOptions['kept'];
  #lastKept: KeptCommands = { work: 0, all: 0 };
  #seen: ReportedPace | undefined;
  #refusedUntil = -Infinity;

  constructor(spec: QueueDepthSpec, queues: QueueReader, clock: Clock, options: QueueDepthOptions = {}) {
    this.#spec = spec;
    this.#queues = queues;
    this.#clock = clock;
    this.#known = options.handledPerSecond;
    this.#kept = options.kept;
    const { queue, perReplica } = spec;
    const everyMs = COUNT_EVERY_MS;
    this.#messages = new Polled({ ask: () => this.#countMessages(queue), everyMs, clock });
    const needsThroughput = perReplica === undefined || options.isDamped;
    const countHandled = () => (needsThroughput ? queues.countHandled(queue) : Promise.resolve(0));
    this.#handled = new Polled({ ask: countHandled, everyMs, clock });
  }

  async read(replicas: Replicas): Promise<Reading> {
    const { queue } = this.#spec;
    const signal = `queueDepth ${queue}`;
    try {
      const messages = await this.#messages.read();
      const [ready, handled] = await Promise.all([this.#countReady(queue), this.#handled.read()]);
      const backlog = { records: Math.max(ready, messages), partitions: Infinity };
      // Arrivals are derived, since the server's publish count leaves out messages that return to the queue.
      const written = handled + backlog.records;
      const position = { at: this.#clock.elapsed(), written, handled, replicas: replicas.ready, partitions: 1 };
      this.#seen = observeReports(this.#seen, position, this.#known);
      const desired = this.#withKept(backlog, this.#seen.pace, replicas);
      // A server without statistics always reports a total of 0.
      return { signal, state: 'read', ...desired, ...(handled > 0 && { handled }) };
    } catch (error) {
      const problem = errorMessage(error);
      // Consumers declare their queue, so a missing queue needs one replica to create it.
      return { signal, state: 'unreadable', problem, ...(tasksErrors.is(error, 'queue-unknown') && { replicas: 1 }) };
    }
  }

  #withKept(backlog: Backlog, pace: Pace, { pods, set }: Replicas) {
    const { work, all } = (this.#lastKept = this.#kept?.of(this.#spec.queue, pods) ?? this.#lastKept);
    const desired = desiredReplicas({ ...backlog, records: backlog.records + work }, pace, {
      goal: this.#spec,
      current: set,
    });
    return all > 0 && desired.replicas === 0 ? { ...desired, replicas: 1 } : desired;
  }

  async #countReady(queue: string): Promise<number> {
    const now = this.#clock.elapsed();
    const ready = now < this.#refusedUntil ? 0 : await this.#queues.countReady(queue);
    if (ready === undefined) this.#refusedUntil = now + REFUSED_FOR_MS;
    return ready ?? 0;
  }

  async #countMessages(queue: string): Promise<number> {
    const counted = await this.#queues.countMessages(queue);
    if (!counted) throw new Error(`the queue ${queue} has no leader: most of its nodes are down`);
    return counted.ready + counted.unacknowledged;
  }
}
