import type { AttemptCounts } from '@tradewind/shop/load/attempts.ts';
import type { ReadCounts } from '@tradewind/shop/load/read-load.ts';
import type { ClientImpact } from './experiment.ts';

/** The results of one fault. Times are in ms. */
export interface FaultRow extends AttemptCounts, ClientImpact {
  /** The target of the fault, and what happened to it. */
  victim: string;
  how: string;
  /** The number of records that the log delivered more than once. */
  delivered: number;
  /** The number of orders that were cancelled because a service did not answer in time. */
  givenUp: number;
  /** The number of processes that the fault ended, and that were restarted. */
  deaths: number;
  /** The share of the machine's CPU that was idle from the fault until the recovery, in percent. */
  idle?: number;
  /** The number of clients' retries, by the preceding error or status. */
  resends: Readonly<Record<string, number>>;
  /** The outcomes of reads without retries, if there were any. */
  reads?: ReadCounts;
  readsPerSecond?: number;
  /** Time from the failure of pods behind the gateway until the last request was sent to one of them. */
  lastRequest?: number;
  /** Present if no request may fail. It may also limit `lastRequest`. */
  goal?: { lastRequestWithinMs?: number | undefined };
  /** The day of the measurement, if it is earlier than that of its file. */
  at?: string;
}

/** The content of one result file, `results/NAME.json`. */
export interface FaultResults {
  name: string;
  machine: string;
  at: string;
  /** The load, in orders a second. */
  load: number;
  rows: FaultRow[];
}
