import { fork, type ChildProcess } from 'node:child_process';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FinishedSpan } from '@tradewind/host/tracing/finished-span.ts';
import type { ChildMessage, Loaded, LoadMessage, PrepareMessage, StartMessage, Up } from './messages.ts';
import type { WatchedFiles } from './watched-files.ts';

/**
 * A child that has not stopped after this time is killed. The child's own stop timeout cannot fire if the user's code
 * blocks the event loop.
 */
const KILL_AFTER_MS = 7_000;
/** A child with a debugger most likely stands at a breakpoint then, so the save does not wait that long. */
const KILL_DEBUGGED_AFTER_MS = 1_500;
/** A save does not wait longer than this for the traces of a child, which may stand at a breakpoint. */
const SPANS_WITHIN_MS = 500;

/** One version of the user's files, in a process of its own. */
export class Version {
  readonly #child: ChildProcess;
  readonly #loaded = Promise.withResolvers<Loaded>();
  readonly #up = Promise.withResolvers<Up>();
  readonly #hung = Promise.withResolvers<string>();
  readonly #spans = Promise.withResolvers<FinishedSpan[]>();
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
      else if (message.type === 'spans') this.#spans.resolve(message.spans);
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

  /** Asks a child that serves for its traces. @returns undefined if it does not answer at once */
  async readSpans(): Promise<FinishedSpan[] | undefined> {
    if (!this.isAlive) return undefined;
    this.#child.send({}, () => undefined);
    return Promise.race([this.#spans.promise, sleep(SPANS_WITHIN_MS, undefined, { ref: false })]);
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
