import type { LogRecord } from './port.ts';

/** Returns the key by which records stay in order across topics: their correlation id, such as that of a saga. */
export function correlationKey({ key, envelope }: LogRecord): string {
  return envelope.correlationid ?? key;
}
