import { existsSync } from 'node:fs';
import path from 'node:path';
import { requireDatabaseUrl } from '@tradewind/running-system/brokers.ts';
import type { Announcement } from '@tradewind/running-system/connection-info.ts';
import { readAnnouncement } from '@tradewind/running-system/data-folder.ts';
import { Launched } from '@tradewind/host/launch.ts';
import type { Target } from '../clients/session.ts';
import { cleanEnvironment, runProgram } from './run-program.ts';
import { createDataFolder } from './scratch.ts';
import { commandOf, nodeOf, type Version } from './version.ts';

interface StartOptions {
  /** The data folder. Default: a new one. */
  folder?: string;
  settings?: Record<string, string>;
  /** The file of a declared system, for `tradewind start`. Default: the shop. */
  system?: string;
}

/** The platform of one version, as its `make start` or `tradewind start` runs it. */
export class RunningVersion implements Target {
  readonly version: Version;
  readonly folder: string;
  readonly origin: string;
  readonly #databases: Announcement['databases'];
  readonly #launched: Launched;

  private constructor(version: Version, folder: string, launched: Launched, announced: Announcement) {
    this.version = version;
    this.folder = folder;
    this.origin = announced.gateway;
    this.#databases = announced.databases;
    this.#launched = launched;
  }

  /**
   * Starts a version's platform.
   * @throws Error with the platform's output if it does not start
   */
  static async start(version: Version, options: StartOptions = {}): Promise<RunningVersion> {
    const { folder = createDataFolder(version.name), settings, system } = options;
    const [program, args] = system
      ? [commandOf(version), ['start', system]]
      : [nodeOf(version), [startFileOf(version)]];
    const launched = new Launched(program, args, {
      cwd: version.root,
      env: cleanEnvironment({ ...settings, PORT: '0', DATA: folder }),
      log: path.join(folder, 'output.log'),
    });
    const announced = await launched.waitUntil(`the start of ${version.name}`, () => {
      const found = readAnnouncement(folder);
      // The pid is compared, since a killed platform leaves its announcement behind.
      return found?.pid === launched.child.pid ? found : undefined;
    });
    return new RunningVersion(version, folder, launched, announced);
  }

  tradewind(...args: string[]): ReturnType<Target['tradewind']> {
    return runProgram(commandOf(this.version), args, { DATA: this.folder });
  }

  databaseUrl(name: string): string {
    return requireDatabaseUrl(this.#databases, name);
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await this.#launched.stop(signal);
  }
}

/** Returns the file that `make start` runs. Releases up to 0.2.0 have it at another path. */
function startFileOf({ root }: Version): string {
  const file = 'services/shop/start.ts';
  return existsSync(path.join(root, file)) ? file : 'platform/embedded/main.ts';
}
