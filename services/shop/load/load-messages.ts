import type { Attempt } from './attempts.ts';
import type { ReadCounts } from './read-load.ts';

/** A report of a remote load. Each is a line of JSON, numbered from 1 without gaps. */
export type LoadMessage = { n: number } & LoadEvent;

export type LoadEvent =
  | { type: 'started' }
  /** Reported when an order is sent, and again when its client knows the outcome. */
  | { type: 'attempt'; attempt: Attempt }
  /** Reported when more orders have settled, with their number since the start. */
  | { type: 'settled'; at: number; settled: number }
  /** The last message, after the last order was answered. */
  | { type: 'ended'; anomalies: string[]; resends: Record<string, number>; reads: ReadCounts };

/**
 * Parses a line of a remote load's output.
 * @throws Error with the line if it is not a message, which usually means an error of the load
 */
export function parseLoadMessage(line: string): LoadMessage {
  if (!line.startsWith('{')) throw new Error(line.slice(0, 500));
  return JSON.parse(line) as LoadMessage;
}
