import type { LogRecord } from '@tradewind/log/port.ts';
import type { StoreCursor } from '../sources.ts';

/** How far a check has read, and what must still be the same for another one to go on from there. */
export interface Checkpoint {
  /** A digest of the system's declaration and code. */
  invariants: string;
  /** When this check began, and when the last full one did, in epoch milliseconds. */
  at: number;
  fullAt: number;
  /** A fingerprint of each database that changes with a restore (`LedgerSources.stamps`), taken before any reading. */
  stamps: Record<string, string>;
  deletedTenants?: number | undefined;
  /** The cursor of each service's store. It is missing if the store could not give one. */
  stores: Record<string, StoreCursor | undefined>;
  /** The last record that was read of each partition, by `partitionName`. */
  log: Record<string, LastRecord | undefined>;
}

export type LastRecord = Pick<LogRecord, 'topic' | 'partition' | 'offset' | 'at'> & { id: string };
