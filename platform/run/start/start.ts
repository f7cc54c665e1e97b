import { openStoppable } from '@tradewind/chassis/disposal.ts';
import { embeddedDatabasesOf } from '../running-system/databases.ts';
import type { Platform } from '../running-system/platform.ts';
import { disposableDatabasesOf } from './disposable-databases.ts';
import { openHost } from './host.ts';
import { startServices, toAnnouncement, type ServicesOptions } from './services.ts';

export interface EmbeddedOptions extends Omit<ServicesOptions, 'folder' | 'databases'> {
  /** The data folder, used by one running platform at a time. */
  data: string;
}

/** Starts a system on a PostgreSQL of its own. @throws FolderInUse, or an Error in one line for a user. */
export async function startEmbedded({ data, ...options }: EmbeddedOptions): Promise<Platform> {
  const { system } = options;
  const services = system.services.reduce((sum, { name }) => sum + (options.replicas?.[name] ?? 1), 0);
  return openStoppable(async (cleanup) => {
    const host = await openHost({ ...options, data, system: system.name, services });
    cleanup.defer(host.stop);
    const { folder } = host;
    const databases = await host.openDatabases(embeddedDatabasesOf(system), disposableDatabasesOf(system));
    const running = await startServices({ ...options, folder, databases });
    cleanup.defer(() => running.stop());
    host.announce(toAnnouncement(system, running, databases));
    return { ...running, folder };
  });
}
