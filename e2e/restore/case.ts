/** The shop's databases that have events. Each is named after its service. */
export const STORES = ['customers', 'inventory', 'payments', 'orders'];

/** One way in which a part of the shop goes back in time. */
export interface Case<Site = never> {
  name: string;
  /** The databases that go back, or `log`. */
  lost: string[];
  /** Takes the backup. @returns the function that causes the loss */
  prepare(site: Site): Promise<() => Promise<void>>;
  /** A run of `recover` before the one that ends well: a dry run, or one that gets this signal in the middle. */
  first?: 'dry-run' | 'SIGINT' | 'SIGKILL';
  /** Whether the case must lead to a saga that is lost and compensated. */
  losesSagas?: true;
  /** Whether the services cannot see the loss, because they have lost their right to read the log with it. */
  isHidden?: true;
}

/** What a case has shown. */
export interface Outcome {
  name: string;
  /** The number of acknowledged orders. */
  orders: number;
  /** The time from the end of the restore until a service was unready with the reason; undefined if none has to be. */
  noticedMs: number | undefined;
  /** The events that came back into a database or into the log. */
  recovered: number;
  /** The partitions that were written to after the loss of the log, and so were emptied and filled whole. */
  emptied: number;
  compensated: number;
  /** The acknowledged orders that neither the backup nor the log had. */
  lostOrders: number;
  /** The charges that the provider's book has lost. Nothing in the platform can give them back. */
  lostCharges: number;
  recoverMs: number;
  /** Each promise that was broken, as a sentence. */
  problems: string[];
}
