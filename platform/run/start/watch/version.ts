import { fork, type ChildProcess } from 'node:child_process';
import path from 'node:path';
import type { Announcement } from '../../running-system/connection-info.ts';
import type { Environment } from '../../running-system/local-config.ts';
import type { ChildMessage, Loaded, StartMessage } from './messages.ts';
import type { WatchedFiles } from './watched-files.ts';

/**
 * A child that has not stopped after this time is killed. The child's own stop timeout cannot fire if the user's code
 * blocks the event loop.
 */
const KILL_AFTER_MS = 7_000;

/** One version of the user's files, in a process of its own. */
export class Version {
  readonly #child: ChildProcess;
  readonly #loaded = Promise.withResolvers<Loaded>();
  readonly #up = Promise.withResolvers<Announcement>();
  /** Resolves when the process has ended, with one line that says why. */
  readonly ended: Promise<string>;

  /** @param files records each file that this version imports. */
  constructor(file: string, env: Environment, files: WatchedFiles) {
    // The child has its own process group, so Ctrl-C goes only to the supervisor, which stops the services before
    // PostgreSQL.
    this.#child = fork(path.join(import.meta.dirname, 'child.ts'), [file], { env, detached: true });
    let fault: string | undefined;
    this.#child.on('message', (message: ChildMessage) => {
      files.add(message.files);
      if (message.type === 'loaded') this.#loaded.resolve(message);
      else if (message.type === 'up') this.#up.resolve(message.announcement);
      else fault ??= message.line;
    });
    this.ended = new Promise((resolve) => {
      this.#child.on('error', (error) => resolve(error.message));
      this.#child.once('exit', (code, signal) => resolve(fault ?? `the services ended (${signal ?? `code ${code}`})`));
    });
  }

  /**
   * Waits until the child has loaded the system.
   * @throws Error in one line if the files cannot work.
   */
  load(): Promise<Loaded> {
    return this.#unlessEnded(this.#loaded.promise);
  }

  /**
   * Tells the child to start the services.
   * @throws Error in one line
   */
  start(message: StartMessage): Promise<Announcement> {
    this.#child.send(message);
    return this.#unlessEnded(this.#up.promise);
  }

  async stop(): Promise<void> {
    if (this.#child.connected) this.#child.disconnect();
    const late = setTimeout(() => this.#child.kill('SIGKILL'), KILL_AFTER_MS);
    await this.ended;
    clearTimeout(late);
  }

  #unlessEnded<T>(wanted: Promise<T>): Promise<T> {
    return Promise.race([wanted, this.ended.then((line) => Promise.reject(new Error(line)))]);
  }
}
