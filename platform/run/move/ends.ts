import type { Acknowledgement } from '@tradewind/upkeep/ledger/acknowledgements/list.ts';
import type { Environment } from '../running-system/local-config.ts';
import type { Pausable } from '../running-system/pause.ts';
import type { OwnerAccess } from '../running-system/recovery.ts';
import type { OldLog } from './log/old-log.ts';
import type { OldQueues } from './queues/old-queues.ts';
import type { Session } from './session.ts';
import type { SchemaLayout } from './tables/catalog.ts';

/** The note that a move leaves in the old database. */
export interface MoveMark {
  /** Identifies the new servers, as their records do. */
  move: string;
  /** The new servers, in words. */
  to: string;
  /** The time of the switch, in RFC 3339 format. */
  at: string;
}

/** The one database on which a system runs under `serve`. Only `mark` and `unmark` write to it. */
export interface OldDatabase {
  /** Identifies the system's data. A restored copy has the same identity. */
  identity: string;
  /** The session that reads the services' tables. The log and the queues share another. */
  session: Session;
  /** Where the tables of each service, and of each port with a database, are. */
  places: Map<string, SchemaLayout>;
  log: OldLog;
  queues: OldQueues;
  /** The quoted name of the table of personal keys, if those are kept in this database. */
  keysTable: string | undefined;
  /** The schemas that look like this system's, but belong to none of its services. */
  strays: string[];
  /** The user's schemas with other names, but for `public`. They are an application's, or a port's own SQL made them. */
  otherSchemas: string[];
  readAcknowledgements(): Promise<Acknowledgement[]>;
  services: Pausable;
  /** Whether the last pause has lasted until now. It ends unnoticed if its connection is lost. */
  isStillPaused(): Promise<boolean>;
  /** Names the open transactions that a pause would wait for: those of services, and those that have started a saga. */
  listTransactions(): Promise<string[]>;
  readMark(): Promise<MoveMark | undefined>;
  mark(note: MoveMark): Promise<void>;
  unmark(): Promise<void>;
  /** Ends the statements in flight. */
  abort(): void;
  close(): Promise<void>;
}

/** The servers that a system moves to. */
export interface Destination {
  /** Names the servers for people, without credentials. */
  name: string;
  access: OwnerAccess;
  /** The environment with the settings of the services. */
  env: Environment;
  /** The URL of the store that gets the personal keys, if those are in the old database. */
  personalKeys: string | undefined;
  /** The file that gets the ledger's acknowledged breaches. */
  acknowledgementsFile: string;
}
