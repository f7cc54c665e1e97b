import type { FindWork } from '@tradewind/chassis/postgres/pending-work.ts';
import type { Precondition } from '@tradewind/chassis/postgres/shared/preface.ts';
import type { Replicas } from '@tradewind/host/replicas/replicas.ts';
import type { StartupRetryWindow } from '@tradewind/host/startup-retry.ts';

/** What an assembly needs if other processes run the same services on the same database. */
export interface AmongOthers {
  replicas: Replicas;
  /** How long the start waits for a database that does not answer. */
  retryWindow: StartupRetryWindow;
  /** Keeps consumers from skipping records by offsets of a log that has gone back. */
  sameRun: Precondition;
  /** Scans for work in the statement that also finds the processes that are present. */
  findWork: FindWork;
}
