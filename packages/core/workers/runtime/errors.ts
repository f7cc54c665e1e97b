import { asRecord } from '@tradewind/messages/as-record.ts';
import { RetryAfter } from '../retries.ts';

const AFTER_EFFECT = Symbol('after effect');

/** Marks the error of a call that has ended, and whose answer cannot be read. Its command can be undone all the same. */
export function afterEffect(error: unknown): unknown {
  return Object.assign(asRecord(error), { [AFTER_EFFECT]: true });
}

export function isAfterEffect(error: unknown): boolean {
  return AFTER_EFFECT in asRecord(error);
}

/** A wait that a provider asks for because it is down, and not because it is busy with this command or this caller. */
export class RetryAfterOutage extends RetryAfter {}
