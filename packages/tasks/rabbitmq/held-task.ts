import type { Task } from '../port.ts';
import { bucketForDelay, encodeExpiration, moveTarget, type MoveKey } from './layout.ts';
import { deadLetterHeaders, encodeOutgoing, type OutgoingMessage } from './message-codec.ts';

/** A task that was held elsewhere, with what has happened to it so far. */
export interface HeldTask extends Task {
  queue: string;
  attempt: number;
  /** The number of retries, including those that used up no attempt. */
  retries: number;
  redelivered: boolean;
  /** Why the last attempt failed. */
  reason?: string | undefined;
  place: { type: 'ready' } | { type: 'delayed'; delayMs: number } | { type: 'dead'; id: string; at: number };
}

/** Encodes a task with the headers that it would have if its attempts had been made on RabbitMQ. */
export function encodeHeld(task: HeldTask): OutgoingMessage {
  const { queue, exchange, routingKey, attempt, retries, redelivered, reason, place } = task;
  const { content, options } = encodeOutgoing(task);
  const headers = {
    exchange,
    'routing-key': routingKey,
    attempt,
    retries,
    ...(redelivered && { redelivered }),
    ...(reason !== undefined && { reason }),
    ...(place.type === 'dead' && deadLetterHeaders(place.id, place.at)),
  };
  const expiry = place.type === 'delayed' && { expiration: encodeExpiration(place.delayMs) };
  return { ...moveTarget(queue, moveKeyOf(place), false), content, options: { ...options, headers, ...expiry } };
}

function moveKeyOf(place: HeldTask['place']): MoveKey {
  if (place.type === 'delayed') return `${bucketForDelay(place.delayMs)}`;
  return place.type === 'dead' ? 'dead' : 'due';
}
