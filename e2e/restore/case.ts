import type { Ended } from './command-line.ts';

/** The shop's databases that have events. Each is named after its service. */
export const STORES = ['customers', 'inventory', 'payments', 'notifications', 'orders'];

/** One test case, in which some of the shop's data is lost or restored from an older backup. */
export interface Case<Site = never> {
  name: string;
  /** The databases that are restored from a backup, or `log` if the log loses data. */
  lost: string[];
  /** Takes the backup. @returns the function that causes the loss */
  prepare(site: Site): Promise<() => Promise<void>>;
  /** An extra run of `recover` before the successful one: a dry run, or a run that is interrupted by this signal. */
  first?: 'dry-run' | 'SIGINT' | 'SIGKILL';
  /** Wraps the successful run of `recover`, for a case that does more at that time. */
  recover?(site: Site, run: () => Promise<Ended>): Promise<Ended>;
  /** Whether `recover` gets `--full`. */
  isFull?: true;
  /** Whether the case must lead to a saga that is lost and compensated. */
  losesSagas?: true;
  /**
   * Set if the services cannot detect the loss, because they are stopped, or because their permission to read the log
   * was lost together with the log.
   */
  isHidden?: true;
}

/** What a case has shown. */
export interface Outcome {
  name: string;
  /** The number of acknowledged orders. */
  orders: number;
  /**
   * The time from the end of the restore until the affected services reported the loss as their reason for being
   * unready; undefined if no service has to.
   */
  noticedMs: number | undefined;
  /** The number of events that `recover` copied back into a database or into the log. */
  recovered: number;
  /** The number of partitions that `recover` emptied and refilled, since they were written to after the log's loss. */
  emptied: number;
  compensated: number;
  /** The acknowledged orders that neither the backup nor the log had. */
  lostOrders: number;
  /** The number of charges that the payment provider's own records have lost. The platform cannot recover them. */
  lostCharges: number;
  recoverMs: number;
  /** A sentence for each guarantee that was violated. */
  problems: string[];
}
