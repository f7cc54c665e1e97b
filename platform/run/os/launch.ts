import { spawn, type ChildProcess, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

/** How long a failure waits for the last output. A child of the program may hold the pipes open for much longer. */
const LAST_OUTPUT_MS = 1_000;
const LINES_IN_ERROR = 40;

interface LaunchOptions extends Omit<SpawnOptions, 'stdio'> {
  /** A file to which both streams are appended, instead of being collected in `out` and `err`. */
  log?: string;
}

export interface Ended {
  /** The exit code; null if a signal ended the process, or if it could not be started. */
  code: number | null;
  out: string;
  err: string;
}

/** A program, such as a platform, that runs as a child process until it is stopped. */
export class Launched {
  readonly child: ChildProcess;
  /** Resolves when the process has ended and its output is complete. Never rejects. */
  readonly ended: Promise<Ended>;
  out = '';
  err = '';
  readonly #log: string | undefined;

  constructor(command: string, args: string[], { log, ...options }: LaunchOptions = {}) {
    const output = log === undefined ? 'pipe' : openSync(log, 'a');
    this.#log = log;
    this.child = spawn(command, args, { ...options, stdio: ['ignore', output, output] });
    if (output !== 'pipe') closeSync(output);
    this.child.stdout?.setEncoding('utf8').on('data', (text: string) => (this.out += text));
    this.child.stderr?.setEncoding('utf8').on('data', (text: string) => (this.err += text));
    this.ended = once(this.child, 'close').then(
      () => ({ code: this.child.exitCode, out: this.out, err: this.err }),
      (error: unknown) => ({ code: null, out: this.out, err: (this.err += String(error)) }),
    );
  }

  get hasExited(): boolean {
    return this.child.exitCode !== null || this.child.signalCode !== null;
  }

  /**
   * Asks until the answer is truthy, and returns that answer.
   * @throws Error with the end of the output, if the program ends first or the time is over. The program is not stopped.
   */
  async waitUntil<Value>(what: string, ask: () => Promise<Value> | Value, withinMs = 120_000) {
    for (const end = Date.now() + withinMs; !this.hasExited; await sleep(20)) {
      const answer = await ask();
      if (answer) return answer;
      if (Date.now() > end) throw this.#failure(`${what}: not within ${withinMs / 1_000} s`);
    }
    await Promise.race([this.ended, sleep(LAST_OUTPUT_MS)]);
    throw this.#failure(`${what}: the program ended with ${this.child.exitCode ?? this.child.signalCode}`);
  }

  /** Signals the process unless it has exited, and waits until it has. @returns its exit code */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    if (!this.hasExited && this.child.kill(signal)) await once(this.child, 'exit');
    return this.child.exitCode;
  }

  #failure(reason: string): Error {
    const output = this.#log === undefined ? this.out + this.err : readFileSync(this.#log, 'utf8');
    return new Error([reason, ...output.trimEnd().split('\n').slice(-LINES_IN_ERROR)].join('\n'));
  }
}
