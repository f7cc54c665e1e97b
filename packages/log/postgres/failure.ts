import { mapTransientErrors } from '@tradewind/chassis/postgres/errors.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { logErrors } from '../port.ts';

const toUnavailable = mapTransientErrors(logErrors, 'log-unavailable');

export function toLogError(error: unknown): unknown {
  if (asRecord(error)['constraint'] !== 'held_by_store') return toUnavailable(error);
  return logErrors.error('log-forbidden', 'the records of this topic are the events of its store', { cause: error });
}
