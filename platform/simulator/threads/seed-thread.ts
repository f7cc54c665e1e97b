import { Worker } from 'node:worker_threads';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';
import type { Jobs, ThreadMessage, ThreadSetup } from './messages.ts';
import type { Escape } from './real-world.ts';

/** The timeout of one run, far above what any run takes. */
export const SEED_TIMEOUT_MS = 120_000;

/** A thread that plays one seed after another. Each thread loads the sources itself, so it can have patched ones. */
export class SeedThread {
  /** The nondeterministic calls that the thread has seen so far. */
  escapes: Escape[] = [];
  onBreach: (breach: Breach) => void = () => undefined;
  onShrinking: (tried: number) => void = () => undefined;
  readonly #worker: Worker;
  readonly #timeoutMs: number;
  #dead: ((seed: number) => string) | undefined;
  #waiting: { seed: number; timeout: NodeJS.Timeout; result: PromiseWithResolvers<unknown> } | undefined;

  constructor(setup: ThreadSetup, timeoutMs = SEED_TIMEOUT_MS) {
    this.#timeoutMs = timeoutMs;
    // What the user's code prints must not mix with a result in JSON.
    this.#worker = new Worker(new URL('worker.ts', import.meta.url), { workerData: setup, stdout: true });
    this.#worker.stdout.on('data', (chunk: Buffer) => process.stderr.write(chunk));
    this.#worker.on('message', (message: ThreadMessage) => this.#receive(message));
    this.#worker.on('error', (error: Error) => this.#die((seed) => `seed ${seed}: ${error.message}`));
    this.#worker.on('exit', (code) => this.#die((seed) => `seed ${seed}: its thread ended with code ${code}`));
  }

  /**
   * Plays a seed.
   * @throws Error in one line, when the system cannot be loaded, a run takes too long or the thread dies.
   */
  play(seed: number): ReturnType<Jobs['play']> {
    return this.#ask(seed, 'play', seed) as ReturnType<Jobs['play']>;
  }

  /**
   * Plays a seed twice with its trace, and optionally shrinks its breach.
   * @throws as `play`
   */
  examine(seed: number, shrinks: boolean): ReturnType<Jobs['examine']> {
    return this.#ask(seed, 'examine', { seed, shrinks }) as ReturnType<Jobs['examine']>;
  }

  async end(): Promise<void> {
    await this.#worker.terminate();
  }

  async #ask(seed: number, job: keyof Jobs, input: unknown): Promise<unknown> {
    const result = Promise.withResolvers<unknown>();
    const tooLong = () => `seed ${seed}: not over after ${this.#timeoutMs / 1_000} s; does some code loop for ever?`;
    const timeout = setTimeout(() => this.#die(tooLong), this.#timeoutMs);
    this.#waiting = { seed, timeout, result };
    if (this.#dead) this.#die(this.#dead);
    this.#worker.postMessage({ job, input });
    try {
      return await result.promise;
    } finally {
      clearTimeout(timeout);
      this.#waiting = undefined;
    }
  }

  #receive(message: ThreadMessage): void {
    switch (message.type) {
      case 'done':
        this.escapes = message.escapes;
        return this.#waiting?.result.resolve(message.output);
      case 'breach':
        return this.onBreach(message.breach);
      case 'shrinking':
        this.#waiting?.timeout.refresh();
        return this.onShrinking(message.tried);
      case 'refused':
        return this.#die(() => message.message);
    }
  }

  #die(why: (seed: number) => string): void {
    this.#dead ??= why;
    this.#waiting?.result.reject(new Error(this.#dead(this.#waiting.seed)));
  }
}
