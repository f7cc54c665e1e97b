import { readDuration } from '@tradewind/messages/duration.ts';
import { InvalidArgumentError } from 'commander';

/** Parses `60s`, `5m`, `1h` or `250ms` into milliseconds. The amount is a whole number of up to nine digits. */
export function parseDuration(text: string): number {
  const ms = /^\d{1,9}[a-z]/.test(text) ? readDuration(text) : undefined;
  if (ms === undefined) throw new InvalidArgumentError('Write it as 250ms, 60s, 5m, 1h or 7d.');
  return ms;
}
