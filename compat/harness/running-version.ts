import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { Bed } from '../../test/bed/bed.ts';
import { launch } from '../../test/bed/launch.ts';
import { Project } from '../../test/bed/project.ts';
import type { LaunchOptions } from '../../test/bed/running-system.ts';
import { reserveCompose } from '../../test/bed/topologies/compose.ts';
import { nodeOf, today, type Version } from '../../test/bed/versions.ts';

interface StartOptions {
  /** The data folder. Default: a new one. */
  folder?: string;
  settings?: NodeJS.ProcessEnv;
  /** The file of a declared system, for `tradewind start`. Default: the shop. */
  system?: string;
}

export type RunningVersion = Awaited<ReturnType<typeof startVersion>>;

/** Whether the shop runs on Kafka and RabbitMQ, as by `make up-compose`. */
export const isCompose = process.env['TOPOLOGY'] === 'compose';

/** Chooses a name and ports for containers, which outlast each version and go with the bed. */
export async function reserveServers(bed: Bed): Promise<NodeJS.ProcessEnv> {
  const shell = new Project(bed, 'servers', { checkout: today });
  await reserveCompose(shell);
  return shell.env;
}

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
    databaseUrl: (name: string) => asSuperuser(running.databaseUrl(name), settings?.['PROJECT']),
    stop: () => running.stop(),
    /** Kills the platform's process, and first those of its services, which would otherwise stop in order. */
    async kill() {
      if (isCompose) await shell.run('pkill', '-KILL', '-P', String(running.launched.child.pid));
      await running.stop('SIGKILL');
    },
  };
}

/** Returns the file that `make start` or `make up-compose` runs. Releases up to 0.2.0 have it at another path. */
function startFileOf({ root }: Version): string {
  const file = `services/shop/${isCompose ? 'up-compose' : 'start'}.ts`;
  return existsSync(path.join(root, file)) ? file : `platform/${isCompose ? 'compose' : 'embedded'}/main.ts`;
}

/** The URLs that compose announces may only read. */
function asSuperuser(url: string, project: string | undefined): string {
  if (project === undefined) return url;
  const password = execFileSync('docker', [
    'exec',
    `${project}-postgres-1`,
    'sh',
    '-c',
    'cat "$POSTGRES_PASSWORD_FILE"',
  ]);
  return Object.assign(new URL(url), { username: 'postgres', password: String(password).trim() }).href;
}
