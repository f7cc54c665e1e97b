import path from 'node:path';
import { isProcessAlive } from '@tradewind/run/os/process-alive.ts';
import type { Announcement } from '@tradewind/run/running-system/connection-info.ts';
import { readAnnouncement } from '@tradewind/run/running-system/data-folder.ts';
import { UserError } from '../terminal.ts';

/** A data folder, and the topology that the user has named for it. */
export interface DataFolder {
  folder: string;
  topology: 'embedded' | 'compose';
}

/** A platform that is running, and the folder its data is in. */
export type LocalPlatform = Announcement & { folder: string };

/**
 * Finds the running platform in a data folder.
 * @throws UserError when none is running there.
 */
export function findLocalPlatform(folder: string, env: NodeJS.ProcessEnv): LocalPlatform {
  const platform = readLocalPlatform(folder, env);
  if (platform) return platform;
  const ofServe = env.DATABASE_URL ? '; for `tradewind serve`, add --topology database' : '';
  throw new UserError(
    `no platform is running on ${folder}; start one (tradewind start, tradewind demo, make up-compose) or name its folder with --data${ofServe}`,
  );
}

/**
 * Reads the connection details of the platform in a data folder.
 * @param data the value of `--data`.
 * @returns undefined when no platform is running there.
 */
export function readLocalPlatform(data: string | undefined, env: NodeJS.ProcessEnv): LocalPlatform | undefined {
  const folder = dataFolder(data, env);
  const announced = readAnnouncement(folder);
  return announced && isProcessAlive(announced.pid) ? { folder, ...announced } : undefined;
}

/**
 * Returns the path of the data folder.
 * @param data the value of `--data`.
 */
export function dataFolder(data: string | undefined, env: NodeJS.ProcessEnv): string {
  return path.resolve(data ?? (env.DATA || '.tradewind'));
}
