import { fork, type ChildProcess } from 'node:child_process';
import path from 'node:path';
import type { ChildMessage, Loaded, LoadMessage, PrepareMessage, StartMessage, Up } from './messages.ts';
import type { WatchedFiles } from './watched-files.ts';

/**
 * A child that has not stopped after this time is killed. The child's own stop timeout cannot fire if the user's code
 * blocks the event loop.
 */
const KILL_AFTER_MS = 7_000;
/** A child with a debugger most likely stands at a breakpoint then, so the save does not wait that long. */
const KILL_DEBUGGED_AFTER_MS = 1_500;

/** One version of the user's files, in a process of its own. */
export class Version {
  readonly #child: ChildProcess;
  readonly #loaded = Promise.withResolvers<Loaded>();
  readonly #up = Promise.withResolvers<Up>();
  readonly #hung = Promise.withResolvers<string>();
  #killAfterMs = KILL_AFTER_MS;
  /** Resolves when the process has ended, with one line that says why. */
  readonly ended: Promise<string>;

  /** @param files records each file that this version imports. */
  constructor(files: WatchedFiles, preparation: PrepareMessage = {}) {
    // The child has its own process group, so Ctrl-C goes only to the supervisor, which stops the services before
    // PostgreSQL.
    this.#child = fork(path.join(import.meta.dirname, 'child.ts'), { detached: true });
    let fault: string | undefined;
    this.#child.on('message', (message: ChildMessage) => {
      files.add(message.files);
      if (message.type === 'loaded') this.#loaded.resolve(message);
      else if (message.type === 'up') this.#up.resolve(message);
      else if (message.type === 'hung') this.#hung.resolve(message.line);
      else fault ??= message.line;
    });
    this.ended = new Promise((resolve) => {
      this.#child.on('error', (error) => resolve(error.message));
      this.#child.once('exit', (code, signal) => resolve(fault ?? `the services ended (${signal ?? `code ${code}`})`));
    });
    this.#child.send(preparation);
  }

  /**
   * Tells the child to load the system.
   * @throws Error in one line if the files cannot work.
   */
  load(message: LoadMessage): Promise<Loaded> {
    this.#child.send(message);
    return this.#unlessEnded(this.#loaded.promise);
  }

  /**
   * Tells the child to start the services.
   * @throws Error in one line
   */
  start(message: StartMessage): Promise<Up> {
    if (message.inspect) this.#killAfterMs = KILL_DEBUGGED_AFTER_MS;
    this.#child.send(message);
    return this.#unlessEnded(this.#up.promise);
  }

  /** Resolves with one line if a call of a worker hangs, so that the process must be replaced. */
  get hung(): Promise<string> {
    return this.#hung.promise;
  }

  get isAlive(): boolean {
    return this.#child.connected;
  }

  async stop(): Promise<void> {
    if (this.#child.connected) this.#child.disconnect();
    const late = setTimeout(() => this.#child.kill('SIGKILL'), this.#killAfterMs);
    await this.ended;
    clearTimeout(late);
  }

  #unlessEnded<T>(wanted: Promise<T>): Promise<T> {
    return Promise.race([wanted, this.ended.then((line) => Promise.reject(new Error(line)))]);
  }
}
