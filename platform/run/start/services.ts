import type { LoadedSystem } from '@tradewind/core/systems/load.ts';
import { describePartners, partnersOf } from '@tradewind/core/systems/partners.ts';
import { withPrograms } from '../programs/run.ts';
import { requireDatabaseUrl } from '../running-system/brokers.ts';
import type { Announcement } from '../running-system/connection-info.ts';
import type { Replicas } from '../running-system/local-config.ts';
import type { RunningServices } from '../running-system/platform.ts';
import { pauseTrialCopy } from './backup/trial-copy.ts';
import type { OneProcessOptions } from './one-process.ts';

export interface ServicesOptions extends OneProcessOptions {
  system: LoadedSystem;
  /**
   * The number of replicas of each service. If given, each runs as its own process, so that one of several can fail.
   */
  replicas?: Replicas;
  say(line: string): void;
}

/** Starts the services and the gateway of a system on databases that exist. @throws Error in one line for a user. */
export async function startServices({
  replicas,
  logLevel = 'warn',
  ...options
}: ServicesOptions): Promise<RunningServices> {
  for (const line of describePartners(partnersOf(options.system))) options.say(line);
  await pauseTrialCopy(options);
  if (!replicas)
    return withPrograms({ ...options, logLevel }, async (all) =>
      (await import('./pausable.ts')).startPausable(all, all.say),
    );
  const { startFleet } = await import('../compose/fleet/fleet.ts');
  const { databases } = options;
  return startFleet({
    ...options,
    replicas,
    logLevel,
    servers: { type: 'postgres', url: (name) => requireDatabaseUrl(databases, name) },
    reach: { topology: 'embedded', databases },
  });
}

/** Builds the announcement that tells the command line how to reach the services of this process. */
export function toAnnouncement(
  system: LoadedSystem,
  { origin, admin, personalKeys }: RunningServices,
  databases: Record<string, string>,
): Announcement {
  const { file, name, counts, services } = system;
  return {
    topology: 'embedded',
    pid: process.pid,
    system: file,
    systemName: name,
    counts,
    ...partnersOf(system),
    publishers: services.filter(({ needs }) => needs.store).map((each) => each.name),
    gateway: origin,
    admin,
    databases,
    personalKeys,
  };
}
