import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { Continuity } from '@tradewind/event-store/continuity/port.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import { z } from 'zod';
import type { Part, PartContext, Port } from '../../parts/part.ts';
import type { KeyStore } from '../../privacy/keys/port.ts';
import type { Closures } from '../../tenants/closures.ts';
import type { DeclaredService } from '../service.ts';

/** The adapters that a topology gives a service. `accessOf` and `needs` say which of them are required. */
export interface ServicePorts {
  /** Set by a simulation, which checks the limits of workers. */
  watchCall?: PartContext['watchCall'];
  reportBug?: PartContext['reportBug'];
  /** Set by a test: what `use` gives in the place of these parts' values. */
  standIns?: ReadonlyMap<Part, unknown>;
  rebuildsChanged?: PartContext['rebuildsChanged'];
  store?: (EventStore & Outbox) | undefined;
  /** Lets the service detect that its database was restored from a backup. An in-memory store needs none. */
  continuity?: Continuity | undefined;
  /**
   * Whether the service's database can be restored from a backup. If so, consumers that store their log offsets there
   * check periodically whether those were rolled back.
   */
  restorable?: boolean;
  /** Whether the store, the log and the work queue are in one database, so that a restore leaves nothing to repair. */
  sharesDatabaseWithLog?: boolean;
  log?: Log | undefined;
  /** Partitions of the topics that the service has to create. Default 4. */
  partitions?: number | undefined;
  /**
   * Decides at the start whether the store holds its topic itself, and arranges that. Only a log in PostgreSQL has it.
   * @returns whether it does
   */
  placeLog?: ((service: { derivesEvents: boolean; agreesWithLog: boolean }) => Promise<boolean>) | undefined;
  openKafka?: PartContext['openKafka'];
  tasks?: Tasks | undefined;
  /** Set if the process leaves its failures to the other replicas, and so makes no dead letters. */
  isCanary?: boolean;
  /** The parking lot for records that cannot be handled. It is stored in the service's own database. */
  lot?: ParkingLot | undefined;
  /** The encryption key of each person, for a service with personal data. */
  keys?: KeyStore | undefined;
  /** The tenants that are suspended or deleted. Without this port, as in a simulation, all are served. */
  closures?: Closures | undefined;
  http?: HttpClient | undefined;
  wakeup: Wakeup;
  /** The same for all services of the process, if their stores and the work queue are in one database. */
  sharedCommits?: PartContext['sharedCommits'];
  /** The same for all services of the process, if it runs the whole system. */
  sagaDirectory?: PartContext['sagaDirectory'];
  /** The same for all services of the process. A service without it counts as the only one. */
  sharedProcess?: PartContext['sharedProcess'];
  /** The adapter of each of the service's own ports. */
  adapters?: ReadonlyMap<Port, unknown>;
}

/** Values of a service's settings, by the names of their variables. */
export type SettingValues = Record<string, unknown>;

/** Returns the values of the settings that have a default. */
export function defaultsOf({ settings }: DeclaredService): SettingValues {
  return Object.fromEntries(
    Object.entries(settings).map(([name, schema]) => [name, z.safeParse(schema, undefined).data]),
  );
}
