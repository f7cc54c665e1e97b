import { existsSync } from 'node:fs';
import path from 'node:path';
import { lockDataFolder, systemOf } from '@tradewind/run/running-system/data-folder.ts';
import { localKeysUrl } from '@tradewind/run/running-system/personal-keys.ts';
import { chooseSystemFile, loadSystemAt } from '../system-file.ts';
import { UserError, type CommandContext } from '../terminal.ts';
import type { OwnedServers } from './installation.ts';
import type { DataFolder } from './local-platform.ts';

/**
 * Opens a stopped platform. It locks the data folder, so that no platform starts there during the recovery, and starts
 * PostgreSQL if the topology is embedded.
 */
export async function openStoppedFolder(
  { folder, topology }: DataFolder,
  file: string | undefined,
  { edition, env, err }: CommandContext,
): Promise<OwnedServers> {
  const owner = systemOf(folder);
  if (owner === undefined) throw new UserError(`${folder} has no data of a platform; name its folder with --data`);
  const has = (name: string) => existsSync(path.join(folder, name));
  const isCompose = has('compose') && (topology === 'compose' || !has('postgres'));
  const { readLoadOptions } = await import('@tradewind/run/running-system/local-config.ts');
  const options = isCompose ? {} : readLoadOptions(env);
  const system = await loadSystemAt(chooseSystemFile(file) ?? edition.system.file, edition, options);
  if (owner !== system.name)
    throw new UserError(
      `${folder} has the data of the system ${owner}, not of ${system.name}; name its file: tradewind recover FILE`,
    );
  const personalKeys = localKeysUrl(folder, env);
  if (isCompose) {
    const { composeOwnerAccess } = await import('@tradewind/run/compose/servers/owner-access.ts');
    const { composeConfig } = await import('@tradewind/run/compose/config.ts');
    const access = composeOwnerAccess(system, folder, composeConfig(system, env).ports);
    const { release } = lockDataFolder(folder, system.name);
    return { system, access, personalKeys, [Symbol.asyncDispose]: async () => release() };
  }
  const { openHost } = await import('@tradewind/run/start/host.ts');
  const { embeddedDatabasesOf } = await import('@tradewind/run/running-system/databases.ts');
  const { disposableDatabasesOf } = await import('@tradewind/run/start/disposable-databases.ts');
  const host = await openHost({
    data: folder,
    system: system.name,
    port: 0,
    services: system.services.length,
    say: err,
  });
  try {
    const databases = await host.openDatabases(embeddedDatabasesOf(system), disposableDatabasesOf(system));
    return {
      system,
      access: () => ({ topology: 'embedded', databases }),
      personalKeys,
      [Symbol.asyncDispose]: host.stop,
    };
  } catch (error) {
    await host.stop();
    throw error;
  }
}
