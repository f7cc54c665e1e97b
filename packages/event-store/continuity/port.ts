import type { Outbox } from '../outbox.ts';
import type { EventStore } from '../port.ts';

/** Tells a database from one that has taken its place. */
export interface DatabaseIdentity {
  /** Names the database. A restore or a promotion changes it, a restart does not. Undefined if the server hides it. */
  identity: string | undefined;
  /** Names one uninterrupted run of the database. A restart of its server changes that too. */
  run: string;
  /** Whether the database lacks the tables of an event store. */
  isBlank: boolean;
}

/** The port by which a service notices that its database is no longer the one that it has checked. */
export interface Continuity {
  /** @throws CodedError `store-unavailable` */
  identify(): Promise<DatabaseIdentity>;
  /** Returns a store whose calls reach only this run. In any other they have no effect, and throw `store-unchecked`. */
  bind(run: string): EventStore & Outbox;
}
