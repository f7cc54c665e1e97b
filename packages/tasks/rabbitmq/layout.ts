import type { Options } from 'amqplib';
import type { RetryPolicy } from '../port.ts';

/**
 * The names of the server's objects for a queue Q: Q itself, Q.dead, a Q.retry.N for each bucket N of retry delays, and
 * the exchange Q.moves, which routes messages between these queues. All names begin with Q, so that one permission
 * covers them all.
 */
export const deadQueue = (queue: string): string => `${queue}.dead`;
export const movesExchange = (queue: string): string => `${queue}.moves`;

/**
 * The routing keys of the exchange Q.moves: `due` leads to Q, `dead` to Q.dead, and a number N to Q.retry.N. Messages
 * that the server itself dead-letters reach Q.dead by one more key, the encoded retry policy.
 */
export type MoveKey = 'due' | 'dead' | `${number}`;

const SMALLEST_BUCKET = 128;
const LARGEST_BUCKET = 2 ** 31;

/**
 * Returns the bucket that names the retry queue for a delay: the next power of two, in ms. Only the first message of a
 * queue can expire, so a message may wait for those ahead of it: at most twice its own delay, or `SMALLEST_BUCKET` ms.
 */
export function bucketForDelay(delayMs: number): number {
  let bucket = SMALLEST_BUCKET;
  while (bucket <= delayMs && bucket < LARGEST_BUCKET) bucket *= 2;
  return bucket;
}

/** Buckets for the delays of a policy, with their jitter. */
export function bucketsForPolicy({ delayMs, maxDelayMs }: RetryPolicy): number[] {
  const buckets = [bucketForDelay(Math.min(delayMs, maxDelayMs) / 2)];
  for (let last = buckets[0] ?? SMALLEST_BUCKET; last < bucketForDelay(maxDelayMs);) buckets.push((last *= 2));
  return buckets;
}

/** Returns the `expiration` of a message in a retry queue, in whole ms. */
export function encodeExpiration(delayMs: number): string {
  return String(Math.ceil(Math.min(delayMs, LARGEST_BUCKET - 1)));
}

export const retryQueue = (queue: string, bucket: number): string => `${queue}.retry.${bucket}`;

/** Returns the queue that a retry queue belongs to. */
export function ownerOfRetryQueue(name: string): string | undefined {
  return /^(.+)\.retry\.\d+$/.exec(name)?.[1];
}

/**
 * Returns where to publish a message to move it between a queue and its retry or dead-letter queues. A temporary queue
 * has no exchange of its own.
 */
export function moveTarget(queue: string, key: MoveKey, temporary: boolean): { exchange: string; routingKey: string } {
  if (!temporary) return { exchange: movesExchange(queue), routingKey: key };
  if (key === 'due') return { exchange: '', routingKey: queue };
  return { exchange: '', routingKey: key === 'dead' ? deadQueue(queue) : retryQueue(queue, Number(key)) };
}

/**
 * Encodes a retry policy as the dead-letter routing key, an argument that servers compare on declaration. It is short,
 * since a refusal quotes it twice within 255 bytes.
 */
export function encodeRetryPolicy({ attempts, delayMs, factor, maxDelayMs }: RetryPolicy): string {
  return [attempts, delayMs, factor, maxDelayMs].join('/');
}

export function decodeRetryPolicy(code: string): RetryPolicy | undefined {
  const [attempts, delayMs, factor, maxDelayMs, ...rest] = code.split('/').map(Number);
  if (
    attempts === undefined ||
    delayMs === undefined ||
    factor === undefined ||
    maxDelayMs === undefined ||
    rest.length > 0
  )
    return undefined;
  return [attempts, delayMs, factor, maxDelayMs].some(Number.isNaN)
    ? undefined
    : { attempts, delayMs, factor, maxDelayMs };
}

/** The options of every exchange. Definitions that a server loads must match them, or declaring the exchange fails. */
export const exchangeOptions = { durable: true, autoDelete: false, internal: false } satisfies Options.AssertExchange;

/**
 * How often a message may be redelivered unsettled before it is dead-lettered as one that crashes its consumers. Up to
 * RabbitMQ 4.2 the server enforces this. Since 4.3 the server's count leaves out timeouts and requeued deliveries, so
 * the consumer checks the total in the header `x-acquired-count`.
 */
export const DELIVERY_LIMIT = 50;

/** The queue arguments for at-least-once dead-lettering: a message leaves its queue only when the next one has it. */
const AT_LEAST_ONCE = {
  'x-dead-letter-strategy': 'at-least-once',
  'x-overflow': 'reject-publish',
  'x-delivery-limit': DELIVERY_LIMIT,
};

export function queueOptions(queue: string, policy: RetryPolicy, temporary: boolean): Options.AssertQueue {
  const deadLettering = {
    'x-dead-letter-exchange': movesExchange(queue),
    'x-dead-letter-routing-key': encodeRetryPolicy(policy),
  };
  return temporary ? exclusiveQueue(deadLettering) : quorumQueue({ ...deadLettering, ...AT_LEAST_ONCE });
}

/**
 * Returns the options of a dead-letter queue. It has no delivery limit, since dead letters are read any number of
 * times.
 */
export function deadQueueOptions(temporary: boolean): Options.AssertQueue {
  return temporary ? exclusiveQueue({}) : quorumQueue({ 'x-delivery-limit': -1, 'x-overflow': 'reject-publish' });
}

export function retryQueueOptions(queue: string, temporary: boolean): Options.AssertQueue {
  const { exchange, routingKey } = moveTarget(queue, 'due', temporary);
  const due = { 'x-dead-letter-exchange': exchange, 'x-dead-letter-routing-key': routingKey };
  return temporary ? exclusiveQueue(due) : quorumQueue({ ...due, ...AT_LEAST_ONCE });
}

function quorumQueue(args: Record<string, unknown>): Options.AssertQueue {
  return { durable: true, arguments: { 'x-queue-type': 'quorum', ...args } };
}

function exclusiveQueue(args: Record<string, unknown>): Options.AssertQueue {
  return { durable: false, exclusive: true, arguments: args };
}
