import { backoffMs } from '@tradewind/chassis/backoff.ts';
import { errorStack } from '@tradewind/chassis/error-message.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { LogRecord } from '../port.ts';
import type { RecordLocation } from './port.ts';

/** How often a record is tried before it is parked. The delay between attempts doubles each time. */
export interface RecordRetryPolicy {
  attempts: number;
  firstDelayMs: number;
}

/** The decision after a failed attempt. `give-back` means an outage, so the whole batch is redelivered. */
export type RedeliveryDecision =
  { type: 'give-back' } | { type: 'again'; afterMs: number } | { type: 'park'; code: string; reason: string };

const MAX_REASON_LENGTH = 2_000;

/**
 * Decides what follows a failed attempt. An outage is not the record's fault, a permanent error parks it at once, and
 * any other error is retried first.
 * @param attempt number of this attempt, from 1.
 */
export function decideRedelivery(
  error: unknown,
  attempt: number,
  { attempts, firstDelayMs }: RecordRetryPolicy,
): RedeliveryDecision {
  if (isOutage(error)) return { type: 'give-back' };
  if (error instanceof CodedError || attempt >= attempts)
    return { type: 'park', code: failureCode(error), reason: failureReason(error) };
  return { type: 'again', afterMs: backoffMs(attempt - 1, firstDelayMs) };
}

export function isOutage(error: unknown): boolean {
  return error instanceof CodedError && error.canRetry;
}

function failureCode(error: unknown): string {
  const { code } = (error ?? {}) as { code?: unknown };
  return typeof code === 'string' ? code : 'handler-failed';
}

/** Returns an error's message and stack, without NUL, which PostgreSQL refuses. */
function failureReason(error: unknown): string {
  return errorStack(error).replaceAll('\0', '\uFFFD').slice(0, MAX_REASON_LENGTH);
}

/** What to do with a record: skip it as dropped, park it behind another of its key, or handle it. */
export type RecordDisposition = 'skip' | 'behind' | 'handle';

/** The cached state of a group's parking lot. */
export interface ParkingState {
  parked(key: string): boolean;
  dropped(place: RecordLocation): boolean;
}

export function dispositionOf(record: LogRecord, key: string, known: ParkingState): RecordDisposition {
  if (known.dropped(record)) return 'skip';
  return known.parked(key) ? 'behind' : 'handle';
}
