import type { Envelope } from '@tradewind/messages/envelope.ts';
import { errorCatalogue } from '@tradewind/messages/errors.ts';

/**
 * The port to the work queues, in which one consumer handles each message, and then it is gone. It is RabbitMQ or a
 * replacement for it.
 */
export interface Tasks {
  readonly features: TasksFeatures;

  /**
   * Creates the exchanges, queues and bindings that do not exist yet.
   * @throws CodedError `topology-differs`, with the difference, when something exists with other settings ·
   * `exchange-unknown`, `queue-unknown` when a binding names something undeclared
   */
  declare(topology: Topology): Promise<void>;

  /**
   * Publishes in order. Resolves once every message is stored in every queue that it is routed to.
   * @throws CodedError `exchange-unknown` · `unroutable` (a direct exchange with no such binding) ·
   *   `message-too-large` · `tasks-unavailable` (canRetry: whether they were published is unknown, so publish again)
   */
  publish(messages: Task[]): Promise<void>;

  /**
   * Returns for how many milliseconds this process's consumers of a queue have been unable to start a message: 0 if one
   * would start at once, and `Infinity` if there is no consumer, or the queue has a backlog. An adapter may lack the method.
   */
  delayOf?(queue: string): number;

  /**
   * Handles a queue's messages, up to `prefetch` at a time. When a consumer dies, its unsettled deliveries come again,
   * to any consumer. A `handle` that rejects counts as `retry`.
   * @throws CodedError `queue-unknown`
   */
  consume(
    queue: string,
    options: { prefetch: number },
    handle: (delivery: Delivery) => Promise<DeliveryOutcome>,
  ): Promise<Consumer>;

  depths(): Promise<QueueDepth[]>;
  /** Counts the dead letters of queues that this client has declared. On RabbitMQ, that is far cheaper than `depths`. */
  countDeadLetters(queues: readonly string[]): Promise<Map<string, number>>;
  /**
   * Reads up to `limit` of a queue's dead letters, oldest first. Only a few are in memory at a time, beside those that `sift` keeps.
   * @throws CodedError `queue-unknown`
   */
  deadLetters(queue: string, limit: number, sift?: Sift): Promise<DeadLetter[]>;
  /**
   * Makes a dead letter of a message that its consumer has taken off the queue, and kept elsewhere.
   * @throws CodedError `queue-unknown` · `tasks-unavailable`
   */
  addDeadLetter(queue: string, letter: Omit<DeadLetter, 'id' | 'at'>): Promise<void>;
  /**
   * Puts dead letters back at the end of their queue, as if never tried: all, or those with these ids.
   * @returns how many. @throws CodedError `queue-unknown`
   */
  redrive(queue: string, ids?: string[]): Promise<number>;
  /**
   * Removes these dead letters for good. The caller keeps a record of them first. An adapter may lack the method.
   * @returns how many. @throws CodedError `queue-unknown`
   */
  discard?(queue: string, ids: string[]): Promise<number>;
  close(): Promise<void>;
}

/** Returns what a list keeps of a dead letter. With `end`, the list ends before this letter. */
export type Sift = (letter: DeadLetter) => DeadLetter | 'skip' | 'end';

export interface TasksFeatures {
  adapter: string;
  durable: boolean;
  processes: boolean;
  /** Whether a delayed retry keeps its place in the order of its queue. */
  retryKeepsOrder: boolean;
  /** Whether a batch with an unroutable message is not published at all. Otherwise its other messages may be. */
  wholeBatches: boolean;
  /**
   * Whether `depths` is exact. Otherwise it may be some seconds old, and leave out messages that are moving between
   * queues.
   */
  exactDepths: boolean;
}

export interface Topology {
  exchanges: { name: string; kind: 'direct' | 'fanout' | 'topic' }[];
  queues: QueueSpec[];
  bindings: Binding[];
}
export interface QueueSpec {
  name: string;
  /**
   * The queue's retry policy. Default: 8 attempts, delays of 200 ms × 2^n with jitter, 30 s at most; then the message
   * is dead.
   */
  retry?: RetryPolicy;
  /**
   * Whether the queue belongs to one client, and is deleted with its consumer or client, as for a replica's own copy of
   * a broadcast.
   */
  temporary?: boolean;
}
export interface RetryPolicy {
  attempts: number;
  delayMs: number;
  factor: number;
  maxDelayMs: number;
}
/**
 * A binding of a queue to an exchange. `pattern` is the routing key (direct), ignored (fanout), or words with `*` for
 * one and `#` for any number (topic).
 */
export interface Binding {
  exchange: string;
  queue: string;
  pattern: string;
}

export interface Task {
  exchange: string;
  routingKey: string;
  envelope: Envelope;
  /** Set if the message may have been handled before its publish. The adapter for PostgreSQL delivers it as `redelivered`. */
  redelivered?: boolean;
}

export interface Delivery {
  queue: string;
  exchange: string;
  routingKey: string;
  envelope: Envelope;
  /** The number of this attempt, counted from 1. */
  attempt: number;
  /** Whether a consumer that died may have handled the message already. */
  redelivered: boolean;
  /** Set if the message has had an `uncounted` retry, which `attempt` does not show. */
  retriedUncounted?: true;
}

/** A handler's answer to a delivery. */
export type DeliveryOutcome =
  | { type: 'done' }
  /**
   * The message is delivered again after `delayMs`, or the policy's delay, until its attempts are used up. An
   * `uncounted` retry does not use up an attempt. A `postponed` message was not tried at all.
   */
  | { type: 'retry'; reason: string; delayMs?: number; uncounted?: boolean; postponed?: boolean }
  /** `attempts` is for a handler that has counted them itself. */
  | { type: 'dead'; reason: string; attempts?: number };

export interface Consumer {
  /** Accepts no more deliveries, waits for the running handlers, and returns the other deliveries to their queue. */
  stop(): Promise<void>;
}

/**
 * The numbers of a queue's messages in each state. `null` means that the broker cannot tell at the moment, so there may
 * be some.
 */
export interface QueueDepth {
  queue: string;
  ready: number | null;
  unsettled: number | null;
  retrying: number | null;
  dead: number | null;
}
export interface DeadLetter {
  id: string;
  reason: string;
  attempts: number;
  /** When the message was dead-lettered, in epoch milliseconds. */ at: number;
  exchange: string;
  routingKey: string;
  envelope: Envelope;
}

export const DEFAULT_RETRY: RetryPolicy = { attempts: 8, delayMs: 200, factor: 2, maxDelayMs: 30_000 };

export const tasksErrors = errorCatalogue('tasks', {
  'exchange-unknown': { title: 'No such exchange', canRetry: false },
  'queue-unknown': { title: 'No such queue', canRetry: false },
  unroutable: { title: 'No queue is bound for this routing key', canRetry: false },
  'topology-differs': { title: 'An exchange or queue exists with other settings', canRetry: false },
  'message-too-large': { title: 'The message is over the size limit', canRetry: false },
  'tasks-unavailable': { title: 'The task broker does not answer', canRetry: true },
  'tasks-credentials-refused': { title: 'The task broker refuses the user or its password', canRetry: false },
  'tasks-forbidden': { title: 'The user may not do this on the task broker', canRetry: false },
});

/** The largest encoded message in bytes. It equals the log's limit, since commands follow from events there. */
export const MAX_TASK_BYTES = 1_000_000;
