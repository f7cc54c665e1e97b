import { existsSync } from 'node:fs';
import path from 'node:path';
import { Bed } from '../../test/bed/bed.ts';
import { launch } from '../../test/bed/launch.ts';
import { Project } from '../../test/bed/project.ts';
import type { LaunchOptions } from '../../test/bed/running-system.ts';
import { nodeOf, type Version } from '../../test/bed/versions.ts';

interface StartOptions {
  /** The data folder. Default: a new one. */
  folder?: string;
  settings?: Record<string, string>;
  /** The file of a declared system, for `tradewind start`. Default: the shop. */
  system?: string;
}

export type RunningVersion = Awaited<ReturnType<typeof startVersion>>;

/** Starts a version's platform as its `make start` or `tradewind start` does. The end of the run removes its bed. */
export async function startVersion(version: Version, { folder: data, settings, system }: StartOptions = {}) {
  const bed = new Bed(version.name.replaceAll(/[^\w.]/g, ''));
  const folder = data ?? bed.folder;
  const shell = new Project(bed, version.root, { checkout: version, env: { DATA: folder } });
  const how: LaunchOptions = system ? { args: [system] } : { command: [nodeOf(version), startFileOf(version)] };
  const running = await launch(shell.with(settings), 'embedded', { ...how, data: folder });
  return {
    version,
    folder,
    shell,
    origin: running.origin(),
    async tradewind(...args: string[]) {
      const { code, out, err } = await shell.start(...args).ended;
      return { code: code ?? -1, out: out.trim(), err: err.trim() };
    },
    databaseUrl: (name: string) => running.databaseUrl(name),
    stop: (signal?: NodeJS.Signals) => running.stop(signal),
  };
}

/** Returns the file that `make start` runs. Releases up to 0.2.0 have it at another path. */
function startFileOf({ root }: Version): string {
  const file = 'services/shop/start.ts';
  return existsSync(path.join(root, file)) ? file : 'platform/embedded/main.ts';
}
