import { asRecord } from '@tradewind/messages/as-record.ts';
import { errorCatalogue } from '@tradewind/messages/errors.ts';
import { RetryAfter } from '../retries.ts';

export const workerErrors = errorCatalogue('workers', {
  'worker-deadline-passed': {
    title: 'A call of a worker has passed its deadline, so its outcome is unknown',
    canRetry: false,
  },
  'worker-unavailable': { title: 'A worker still runs for this command, or its process is stopping', canRetry: true },
});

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
