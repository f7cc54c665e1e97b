import type { Attempt } from './attempts.ts';
import type { ReadCounts } from './read-load.ts';

/** What a remote load reports: each a line of JSON, numbered from 1 without gaps. */
export type LoadMessage = { n: number } & LoadEvent;

export type LoadEvent =
  | { type: 'started' }
  /** When an order is sent, and again when its client knows the outcome. */
  | { type: 'attempt'; attempt: Attempt }
  /** When more orders have settled: their number since the start. */
  | { type: 'settled'; at: number; settled: number }
  /** The last message, after the last order was answered. */
  | { type: 'ended'; anomalies: string[]; resends: Record<string, number>; reads: ReadCounts };

/** @throws Error with the line when it is no message: usually an error of the load */
export function parseLoadMessage(line: string): LoadMessage {
  if (!line.startsWith('{')) throw new Error(line.slice(0, 500));
  return JSON.parse(line) as LoadMessage;
}
