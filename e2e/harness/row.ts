import type { AttemptCounts } from '@tradewind/shop/load/attempts.ts';
import type { ReadCounts } from '@tradewind/shop/load/read-load.ts';
import type { ClientImpact } from './experiment.ts';

/** The results of one fault. Times are in ms. */
export interface FaultRow extends AttemptCounts, ClientImpact {
  /** The target of the fault, and what happened to it. */
  victim: string;
  how: string;
  /** Records that the log delivered more than once. */
  delivered: number;
  /** Orders that were cancelled because a service did not answer in time. */
  givenUp: number;
  /** Processes that the fault ended, and that were restarted. */
  deaths: number;
  /** How often clients sent requests again, by the error or status before. */
  resends: Readonly<Record<string, number>>;
  /** Reads that were sent once, where there were any. */
  reads?: ReadCounts;
  /** Time from the failure of pods behind the gateway until the last request was sent to one of them. */
  lastRequest?: number;
}

/** `results/NAME.json` */
export interface FaultResults {
  name: string;
  machine: string;
  at: string;
  /** Orders a second. */ load: number;
  rows: FaultRow[];
}
