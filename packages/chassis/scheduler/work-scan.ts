import type { JobKind } from '../clock.ts';

/** Work that is due this soon counts as pending. It is longer than the time between two scans during a rest. */
export const DUE_SOON_MS = 3_000;

export interface JobId {
  kind: JobKind;
  name: string;
}

/** Port by which the scheduler asks one database which jobs have work. It finds what a lost hint has missed. */
export interface WorkScan {
  /** The kinds of jobs whose work this scan finds. */
  kinds: JobKind[];
  /**
   * @param soon work that is due before this time counts, in epoch milliseconds
   * @returns for each finding, the jobs that it wakes. A finding without any only keeps the process awake.
   */
  find(soon: number): Promise<JobId[][]>;
  /** Finds the work that the database cannot tell of. It is asked only before a rest, so new work must come with a hint. */
  hasWorkElsewhere?(): Promise<boolean>;
}
