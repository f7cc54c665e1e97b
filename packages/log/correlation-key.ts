import type { LogRecord } from './port.ts';

/** What keeps its sequence across topics: all events with one correlation id, such as those of a saga. */
export function correlationKey({ key, envelope }: LogRecord): string {
  return envelope.correlationid ?? key;
}
