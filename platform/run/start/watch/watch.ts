import path from 'node:path';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { DescribedFault } from '../../loader/faults/describe-fault.ts';
import { stampOf } from '../../loader/user-modules.ts';
import { openConsoleSecret } from '../../running-system/console-secret.ts';
import { assertFolderOf } from '../../running-system/data-folder.ts';
import type { Environment } from '../../running-system/local-config.ts';
import type { ServeOptions } from '../command.ts';
import { envFilePath } from '../env-file.ts';
import { openHost, type Host } from '../host.ts';
import { formatUp } from '../welcome.ts';
import type { Loaded, StartMessage } from './messages.ts';
import { Version } from './version.ts';
import { WatchedFiles } from './watched-files.ts';

/**
 * Like `servePlatform`, but it restarts the services whenever a file of the system is saved. This process keeps the
 * data folder and PostgreSQL. A version serves until the next one has loaded, so a broken save stops nothing.
 * @param readEnv gives the environment of each version, since `.env` is watched too.
 * @throws Error in one line if the first version cannot start.
 */
export async function watchPlatform(file: string, readEnv: () => Environment, options: ServeOptions): Promise<void> {
  const watcher = new Watcher(file, readEnv, options);
  try {
    if (await watcher.startFirst()) await watcher.followChanges();
  } finally {
    await watcher.close();
  }
}

class Watcher {
  readonly #files = new WatchedFiles();
  readonly #stopping = new AbortController();
  readonly #file: string;
  readonly #readEnv: () => Environment;
  readonly #options: ServeOptions;
  #host: Host | undefined;
  /** The gateway's port, which stays the same across restarts even if it was picked at random. */
  #port = 0;
  #serving: Version | undefined;
  #newest: Version | undefined;
  /** The process for the next save. */
  #spare: Version | undefined;
  #toolkit: string[] = [];
  /** The traces that the last version has handed over. */
  #spans: StartMessage['spans'] = [];
  /** Why the next restart comes, if no file was saved. */
  #whyReplaced: string | undefined;

  constructor(file: string, readEnv: () => Environment, options: ServeOptions) {
    this.#file = file;
    this.#readEnv = readEnv;
    this.#options = options;
    this.#files.add([[envFilePath(), stampOf(envFilePath())]]);
    void options.stopRequested.then(() => this.#stopping.abort());
  }

  /**
   * Starts the first version.
   * @returns false if the watcher was told to stop meanwhile.
   */
  async startFirst(): Promise<boolean> {
    const { say, onReady, stopRequested } = this.#options;
    const [version, env] = [this.#takeSpare(), this.#readEnv()];
    const loaded = await unless(stopRequested, version.load({ file: this.#file, env }));
    if (!loaded) return false;
    const { manifest, data, port, inOneProcess } = loaded;
    this.#port = port;
    const services = manifest.services.length;
    const host = (this.#host = await openHost({ data, port, system: manifest.name, services, say }));
    const origin = await this.#serve(version, loaded, host, stopRequested);
    if (origin === undefined) return false;
    const { folder } = host;
    const serving = { origin, folder, consoleSecret: openConsoleSecret(folder, env), manifest, inOneProcess };
    say(formatUp(serving));
    onReady?.(serving);
    say('\nWatching: a saved file restarts the services, and the data stays.');
    return true;
  }

  async followChanges(): Promise<void> {
    const { signal } = this.#stopping;
    this.#prepareSpare();
    for (let changed = await this.#files.nextChange(signal); changed !== undefined;) {
      const next = this.#files.nextChange(signal);
      this.#options.say(this.#whyReplaced ?? `${path.relative('.', changed)} has changed.`);
      this.#whyReplaced = undefined;
      await this.#restart(next).catch((error: unknown) => this.#report(errorMessage(error)));
      if (this.#newest !== this.#serving) await this.#newest?.stop();
      this.#prepareSpare();
      changed = await next;
    }
  }

  async close(): Promise<void> {
    this.#stopping.abort();
    await Promise.all([this.#spare?.stop(), this.#newest?.stop(), this.#stopServing()]);
    await this.#host?.stop();
  }

  #prepareSpare(): void {
    if (!this.#stopping.signal.aborted) this.#spare = new Version(this.#files, { needed: this.#toolkit });
  }

  #takeSpare(): Version {
    this.#newest = this.#spare?.isAlive ? this.#spare : new Version(this.#files);
    this.#spare = undefined;
    return this.#newest;
  }

  /**
   * Restarts the services with the saved files.
   * @param outdated abandons this restart when it resolves, so that a version that hangs does not delay the next save.
   */
  async #restart(outdated: Promise<unknown>): Promise<void> {
    const version = this.#takeSpare();
    const loaded = await unless(outdated, version.load({ file: this.#file, env: this.#readEnv() }));
    if (!loaded || !this.#host) return;
    assertFolderOf(this.#host.folder, loaded.manifest.name);
    await this.#stopServing();
    const origin = await this.#serve(version, loaded, this.#host, outdated);
    if (origin !== undefined) this.#options.say(`Restarted: ${origin}`);
  }

  /**
   * Starts a loaded version's services.
   * @returns the gateway's origin; undefined if it was interrupted.
   */
  async #serve(
    version: Version,
    loaded: Loaded,
    host: Host,
    interrupted: Promise<unknown>,
  ): Promise<string | undefined> {
    const databases = await host.openDatabases(loaded.databases, loaded.abandoned).catch((cause: unknown) => {
      throw new DescribedFault(cause);
    });
    const { saysFaults = false, inspect } = this.#options;
    const message = { port: this.#port, folder: host.folder, databases, saysFaults, inspect, spans: this.#spans };
    const up = await unless(interrupted, version.start(message));
    if (!up) return undefined;
    const { announcement } = up;
    this.#toolkit = up.toolkit;
    host.announce({ ...announcement, pid: process.pid });
    this.#port = Number(new URL(announcement.gateway).port || 80);
    this.#serving = version;
    void version.hung.then((line) => this.#replace(version, line));
    void version.ended.then((line) => {
      if (this.#serving !== version) return;
      this.#serving = undefined;
      this.#report(line);
    });
    return announcement.gateway;
  }

  /** Stops a version in which a call hangs, and starts the saved files again. */
  async #replace(version: Version, line: string): Promise<void> {
    if (this.#serving !== version) return;
    await this.#stopServing();
    this.#whyReplaced = `tradewind: ${line}`;
    this.#files.touch(this.#file);
  }

  async #stopServing(): Promise<void> {
    const serving = this.#serving;
    this.#serving = undefined;
    this.#spans = (await serving?.readSpans()) ?? this.#spans;
    await serving?.stop();
  }

  #report(fault: string): void {
    this.#options.say(`tradewind: ${fault}`);
    this.#options.say(this.#serving ? 'The version before goes on serving.' : 'Nothing serves until a file is saved.');
  }
}

/** Returns the result of `work`, or undefined if `interrupted` comes first. */
function unless<T>(interrupted: Promise<unknown>, work: Promise<T>): Promise<T | undefined> {
  return Promise.race([work, interrupted.then(() => undefined)]);
}
