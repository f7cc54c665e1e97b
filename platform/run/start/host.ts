import path from 'node:path';
import { openStoppable } from '@tradewind/chassis/disposal.ts';
import { lockDataFolder, type DataFolderLock } from '../running-system/data-folder.ts';
import { assertGatewayPortAvailable } from '../running-system/gateway-port.ts';
import { checkLeftDatabases, nameOnServer } from './postgres/left-databases.ts';
import { connectionsFor } from './postgres/server.ts';
import { supervisePostgres } from './postgres/supervise.ts';

/** A locked data folder with its running PostgreSQL, on which services can be started and stopped. */
export interface Host {
  folder: string;
  /**
   * Creates the databases that are missing.
   * @param abandoned the databases whose data is given up.
   * @returns the connection string of each.
   * @throws CodedError `data-orphaned` if a missing one seems to be another under a new name
   */
  openDatabases(names: string[], abandoned?: string[]): Promise<Record<string, string>>;
  announce: DataFolderLock['announce'];
  stop(): Promise<void>;
}

interface HostOptions {
  data: string;
  /** The name of the system whose data the folder holds. */
  system: string;
  /** The gateway's port. If it is taken, no server is started. */
  port: number;
  /** How many services will run, each replica counted. PostgreSQL takes connections for them. */
  services?: number;
  say(line: string): void;
}

/**
 * Locks a data folder, and starts its PostgreSQL.
 * @throws FolderInUse, or an Error in one line for a user.
 */
export function openHost({ data, system, port, services = 0, say }: HostOptions): Promise<Host> {
  return openStoppable(async (cleanup): Promise<Omit<Host, 'stop'>> => {
    const { folder, announce, release } = lockDataFolder(data, system);
    cleanup.defer(release);
    await assertGatewayPortAvailable(port);
    const settings = { max_connections: String(connectionsFor(services)) };
    const postgres = await supervisePostgres({ folder: path.join(folder, 'postgres'), settings, say });
    cleanup.defer(() => postgres.stop());
    return {
      folder,
      announce,
      async openDatabases(names, abandoned = []) {
        for (const warning of await checkLeftDatabases(postgres.url, names, abandoned)) say(warning);
        await postgres.createDatabases(names.map(nameOnServer));
        return Object.fromEntries(names.map((name) => [name, postgres.url(nameOnServer(name))]));
      },
    };
  });
}
