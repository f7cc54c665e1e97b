import { existsSync } from 'node:fs';
import path from 'node:path';
import type { System } from '@tradewind/core/systems/system.ts';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { lockDataFolder, systemOf } from '@tradewind/run/running-system/data-folder.ts';
import { requestPauses, type Pausable } from '@tradewind/run/running-system/pause.ts';
import { localKeysUrl } from '@tradewind/run/running-system/personal-keys.ts';
import type { OwnerAccess } from '@tradewind/run/running-system/recovery.ts';
import type { Command } from 'commander';
import { dataFolder, readLocalPlatform, type LocalPlatform } from '../../local-platform.ts';
import { chooseSystemFile, loadSystemAt, loadSystemOf } from '../../system-file.ts';
import { resolveTarget, topologyOf } from '../../target.ts';
import { UserError, type CommandContext } from '../../terminal.ts';

/** A platform that this process can recover. */
export interface Site {
  system: System;
  access: OwnerAccess;
  /** The URL of the personal keys of a platform on this machine. */
  personalKeys?: string | undefined;
  /** Stops and starts the platform's services; undefined if they are not running. */
  services?: Pausable | undefined;
  close(): Promise<void>;
}

/** Thrown when there is something to recover, but the services are running and this process cannot stop them. */
export class ServicesRun extends Error {
  override readonly name = 'ServicesRun';
}

const nothing = () => Promise.resolve();

/**
 * Finds the platform that the options name. Unlike other commands, `recover` also accepts a data folder whose platform
 * is stopped.
 * @throws UserError
 */
export async function findSite(
  command: Command,
  context: CommandContext,
  { file, servicesStopped }: { file: string | undefined; servicesStopped: true | undefined },
): Promise<Site | { cluster: Cluster }> {
  const options = command.optsWithGlobals<Record<string, string>>();
  const [{ data }, topology] = [options, topologyOf(options, context.env)];
  if (topology === 'database') return openOnOneDatabase(file, context);
  if (['embedded', 'compose'].includes(topology) && !readLocalPlatform(data, context.env)) {
    const folder = dataFolder(data, context.env);
    return {
      ...(await openStopped(folder, { file, topology }, context)),
      personalKeys: localKeysUrl(folder, context.env),
    };
  }
  const place = resolveTarget(command, context);
  if (file !== undefined) throw new UserError('a running platform says which system it has: leave the file out');
  if (place.type === 'kubernetes') return place;
  const system = await loadSystemOf(place, context);
  if (place.type === 'folder')
    return { ...(await openRunning(system, place.platform, context)), personalKeys: place.platform.personalKeys };
  const { readOwnerAccess } = await import('@tradewind/kubernetes/connection-info.ts');
  const { databasesOf } = await import('@tradewind/run/running-system/databases.ts');
  const refuse = () =>
    Promise.reject(new ServicesRun('there is something to recover: stop all services, then add --services-stopped'));
  const services = servicesStopped ? undefined : { pause: refuse, resume: nothing };
  return { system, access: readOwnerAccess(databasesOf(system), context.env), services, close: nothing };
}

async function openOnOneDatabase(file: string | undefined, { edition, env }: CommandContext): Promise<Site> {
  const { openOneDatabase } = await import('@tradewind/run/running-system/one-database/open.ts');
  const pauses = await import('@tradewind/run/running-system/one-database/pause.ts');
  const system = await loadSystemAt(
    chooseSystemFile(file ?? (env.TRADEWIND_SYSTEM || undefined)) ?? edition.system.file,
    edition,
  );
  const database = await openOneDatabase(system, env);
  const { reach, close } = database;
  return {
    system,
    access: () => reach,
    personalKeys: reach.personalKeys,
    services: pauses.requestPauses(database),
    close,
  };
}

async function openRunning(system: System, platform: LocalPlatform, context: CommandContext): Promise<Site> {
  const services = requestPauses(platform.folder, platform.pid, context.interrupted());
  if (platform.topology === 'embedded') return { system, access: () => platform, services, close: nothing };
  const { announcedPorts, composeOwnerAccess } = await import('@tradewind/run/compose/servers/owner-access.ts');
  const access = composeOwnerAccess(system, platform.folder, announcedPorts(platform));
  return { system, access, services, close: nothing };
}

/**
 * Opens a stopped platform. It locks the data folder, so that no platform starts there during the recovery, and starts
 * PostgreSQL if the topology is embedded.
 */
async function openStopped(
  folder: string,
  { file, topology }: { file: string | undefined; topology: string },
  { edition, env, err }: CommandContext,
): Promise<Site> {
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
  if (isCompose) {
    const { composeOwnerAccess } = await import('@tradewind/run/compose/servers/owner-access.ts');
    const { composeConfig } = await import('@tradewind/run/compose/config.ts');
    const access = composeOwnerAccess(system, folder, composeConfig(system, env).ports);
    const { release } = lockDataFolder(folder, system.name);
    return { system, access, close: async () => release() };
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
    return { system, access: () => ({ topology: 'embedded', databases }), close: () => host.stop() };
  } catch (error) {
    await host.stop();
    throw error;
  }
}
