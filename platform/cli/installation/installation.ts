import type { LocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import type { LoadedSystem } from '@tradewind/core/systems/load.ts';
import type { Partners } from '@tradewind/core/systems/partners.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import type { ConnectionInfo } from '@tradewind/run/running-system/connection-info.ts';
import type { ServingProcess } from '@tradewind/run/running-system/one-database/admin-calls.ts';
import type { OwnerAccess } from '@tradewind/run/running-system/owner-ports.ts';
import type { Pausable } from '@tradewind/run/running-system/pause.ts';
import type { Acknowledgement } from '@tradewind/upkeep/ledger/acknowledgements/list.ts';
import type { ClusterCommand } from './job.ts';

/**
 * A system where it runs: in a data folder, on one database, on servers that variables name, or in a cluster. A method
 * throws an error in one line if the installation cannot be reached that way.
 */
export interface Installation extends AsyncDisposable {
  /** The cluster, for the commands that have a procedure of their own there, such as `restore`. */
  readonly cluster?: Cluster;
  /** The services that have a topic, if the installation tells them without the system's files. */
  readonly publishers?: string[] | undefined;
  describe(): Promise<Description>;
  /** The file that declares the system. */
  readonly systemFile: string;
  loadSystem(): Promise<LoadedSystem>;
  /** Lists what runs, so that a check of the ledger can say what it leaves out. */
  listRunning(): Promise<RunningService[]>;

  openGateway(): Promise<GatewayConnection>;
  /** Opens the issuer that signs the installation's tokens. */
  openIssuer(): Promise<LocalIssuer>;
  /** Runs `work` against the admin port of each process, concurrently. The results have the order of the processes. */
  mapAdminPorts<Result>(work: (process: string, ask: AskProcess) => Promise<Result>): Promise<Result[]>;

  /**
   * Runs a command that connects to the servers. The servers of a cluster are out of reach, so there `job` runs in
   * place of `work`. Only `work` may call `connectionInfo` and `openAsOwner`.
   */
  runAtServers(work: () => Promise<void>, job: () => Promise<ClusterCommand>): Promise<void>;
  /**
   * Returns the addresses of the servers, with an operator's credentials and those of the read-only ledger.
   * @param databases the databases that a pod must have variables for
   */
  connectionInfo(databases: { name: string }[]): Promise<ConnectionInfo>;
  /** Opens the servers with the credentials of the services that own the data. */
  openAsOwner(options?: OwnerOptions): Promise<OwnedServers>;

  /** Returns the function that gives a database's URL, for a thread with connections of its own. */
  locateDatabases(): (name: string) => Promise<string>;
  /** Returns the URL of the store of personal keys. */
  locateKeyStore(purpose: 'read' | 'write'): Promise<string>;
  /** Returns the folder on this machine that has the journals of imports into this installation. */
  locateImports(): Promise<string>;
  openAcknowledgements(): Promise<AcknowledgementStore>;
}

export interface Description extends Partners {
  name: string;
  /** The system's route that counts things by state. */
  counts?: string | undefined;
  /** The process that holds the data folder. */
  pid?: number;
}

export interface RunningService {
  service: string;
  systemFile?: string | undefined;
}

/** A connection to the public API, to be closed after use. */
export interface GatewayConnection {
  origin: string;
  /** What the user can change if nothing answers at `origin`. */
  advice?: string;
  close(): Promise<void>;
}

/** Works like `fetch`, for a path of one process's admin port. */
export type AskProcess = ServingProcess['ask'];

export interface OwnerOptions {
  /** The system's file, for an installation that is stopped or does not name its system. */
  file?: string | undefined;
  /** Set if the user confirms that no service runs. */
  servicesStopped?: true | undefined;
}

/** The servers of an installation, for a command that changes stored data. */
export interface OwnedServers extends AsyncDisposable {
  system: System;
  access: OwnerAccess;
  /** The URL of the personal keys of a platform on this machine. */
  personalKeys?: string | undefined;
  /** Stops and starts the services; undefined if they are not running. */
  services?: Pausable | undefined;
}

/** Reads and changes the ledger's acknowledged breaches. */
export interface AcknowledgementStore {
  read(): Acknowledgement[] | Promise<Acknowledgement[]>;
  change(change: (list: Acknowledgement[]) => Acknowledgement[]): Acknowledgement[] | Promise<Acknowledgement[]>;
}
