import type { StoredOrders } from '@tradewind/shop/load/attempts.ts';
import type { LoadRun } from '@tradewind/shop/load/load-run.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import type { Bed } from '../../test/bed/bed.ts';
import type { FaultTarget } from './faults.ts';

/** A platform to experiment on, in any topology. */
export interface TestBed {
  /**
   * Creates a load of orders.
   * @param run prefix of the order ids
   */
  createLoad(run: string, perSecond: number): LoadRun;
  /** Checks the ledger, with all orders that were ever acknowledged here. */
  checkLedger(): Promise<CheckResult>;
  /** Reads from the stores which orders of a run exist, once it has ended. */
  findOrders(run: string): Promise<StoredOrders>;
  /** Counts the orders that timed out so far, for a system whose ledger does not tell that as the shop's does. */
  countTimedOut?(): Promise<number>;
  /** The ids of the acknowledged orders of all loads so far. */
  acknowledged: string[];
  /** Result of the last check, if there was one. */
  lastCheck?: CheckResult;
  /** Describes where orders are waiting, for the message of a failure. */
  describePending(): Promise<string>;
}

/** A platform on this machine, whose servers and services a test can make fail. */
export interface LocalTestBed extends TestBed {
  targets: FaultTarget[];
  /** Closing it removes servers and data. A test that fails keeps its folder, with the logs of the services. */
  bed: Bed;
}
