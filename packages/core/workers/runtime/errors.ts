import { storeErrors } from '@tradewind/event-store/port.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { CodedError, messageErrors } from '@tradewind/messages/errors.ts';
import { CallFailure, RetryAfter } from '../retries.ts';

const AFTER_EFFECT = Symbol('after effect');

/** Marks the error of a call that has ended, and whose answer cannot be read. Its command can be undone all the same. */
export function afterEffect(error: unknown): unknown {
  return Object.assign(asRecord(error), { [AFTER_EFFECT]: true });
}

export function isAfterEffect(error: unknown): boolean {
  return AFTER_EFFECT in asRecord(error);
}

/**
 * Returns the permanent failure of a call whose answer fits no schema, or cannot be stored. Another call would be paid for, and
 * give the same answer. An error with a cause comes from the database, which may be at fault itself.
 */
export function toUnusableAnswer(error: unknown): CallFailure | undefined {
  if (!(error instanceof CodedError)) return undefined;
  const isUnstorable = storeErrors.is(error, 'event-invalid') && error.cause === undefined;
  if (!isUnstorable && !(error.code in messageErrors.kinds)) return undefined;
  return new CallFailure(`${error.code}: ${error.message}`, { permanent: true, cause: error });
}

/** A wait that a provider asks for because it is down, and not because it is busy with this command or this caller. */
export class RetryAfterOutage extends RetryAfter {}
