import type { Outbox } from '../outbox.ts';
import type { EventStore } from '../port.ts';

/** Identifies a database, so that a restored or promoted copy can be told from the original. */
export interface DatabaseIdentity {
  /** Names the database. A restore or a promotion changes it, a restart does not. Undefined if the server hides it. */
  identity: string | undefined;
  /**
   * Identifies one uninterrupted run of the database. It changes with `identity`, and also when the server restarts.
   */
  run: string;
  /** When the server started, in epoch milliseconds by its own clock. */
  startedAt?: number;
  /** Whether the database lacks the tables of an event store. */
  isBlank: boolean;
  /** Set if the server acknowledges a commit only once a standby has it. */
  isSynchronous?: true;
  /** The `identity` of the primary that this server has followed as a running standby, until it was promoted. */
  promotedFrom?: string;
  /**
   * Set if the next event would get a position that is not beyond those of the stored events, as after a move that
   * copied no sequences. The relay would never publish it.
   */
  reusesPositions?: boolean;
}

/** The port by which a service notices that its database is no longer the one that it has checked. */
export interface Continuity {
  /** The time between two checks while all is well, and so the greatest age of a bookmark. Default 10 s. */
  checkEveryMs?: number | undefined;
  /** @throws CodedError `store-unavailable` */
  identify(): Promise<DatabaseIdentity>;
  /**
   * Returns a store that is tied to one `DatabaseIdentity.run`. After a restart or restore of the database, its calls
   * have no effect, and throw `store-unchecked`.
   */
  bind(run: string): EventStore & Outbox;
  /**
   * Ends `DatabaseIdentity.reusesPositions`. An adapter that never reports that needs no such method.
   * @throws CodedError `store-unavailable`
   */
  advancePositions?(): Promise<void>;
}
