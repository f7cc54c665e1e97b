import type { Lookout } from '@tradewind/chassis/postgres/pending-work.ts';
import type { Precondition } from '@tradewind/chassis/postgres/shared/preface.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { StartupRetryWindow } from '@tradewind/host/startup-retry.ts';
import type { Closing } from '../os/close-all.ts';

/** What an assembly needs if other processes run the same services on the same database. */
export interface AmongOthers extends Lookout {
  /** The name under which this process holds its leases. */
  holder: string;
  /** How long the start waits for a database that does not answer. */
  retryWindow: StartupRetryWindow;
  /** Keeps consumers from skipping records by offsets of a log that has gone back. */
  sameRun: Precondition;
  /** Whether the steps of a saga share commits. */
  sharesCommits: boolean;
  /** Ends the rest of all processes. @param service wakes that service in the other processes too */
  stir(service?: string): void;
  /** Resolves when the others have renewed their leases, so that none is taken for dead. */
  untilAwake(): Promise<void>;
  /** Lets the hints of the services reach those who wait in other processes. */
  share(local: Wakeup, closing: Closing): Wakeup;
}
