import { fork, type ChildProcess } from 'node:child_process';
import path from 'node:path';
import type { Jobs, PlayerMessage } from './player.ts';

/** A player that says nothing for this long is in an endless loop. */
const SILENT_MS = 600_000;

/** Starts a player, and gives it one job at a time. */
export class PlayerProcess implements Disposable {
  onShrinking: (runs: number) => void = () => undefined;
  readonly #child: ChildProcess;
  readonly #ready: Promise<unknown>;

  /** @param installed a project with the package, to play under `serve` and not in the simulation. */
  constructor(installed?: string) {
    // Nearly all objects of a run are short-lived, so V8's young generation is enlarged.
    const execArgv = ['--max-semi-space-size=64', '--min-semi-space-size=32', '--disable-warning=ExperimentalWarning'];
    this.#child = fork(path.join(import.meta.dirname, 'player.ts'), installed ? [installed] : [], { execArgv });
    this.#ready = this.#nextOutput();
  }

  /** @throws Error if the player ends or hangs */
  async ask<Job extends keyof Jobs>(
    job: Job,
    input: Parameters<Jobs[Job]>[0],
  ): Promise<Awaited<ReturnType<Jobs[Job]>>> {
    await this.#ready;
    this.#child.send({ job, input });
    return (await this.#nextOutput()) as Awaited<ReturnType<Jobs[Job]>>;
  }

  [Symbol.dispose](): void {
    // A player with servers stops them at SIGTERM. One without has no listener, so it ends even in an endless loop.
    this.#child.kill('SIGTERM');
  }

  #nextOutput(): Promise<unknown> {
    const { promise, resolve, reject } = Promise.withResolvers();
    const timer = setTimeout(() => reject(new Error('the player hangs')), SILENT_MS);
    const onExit = () => reject(new Error('the player has ended'));
    const onMessage = (message: PlayerMessage) => {
      timer.refresh();
      if ('output' in message) resolve(message.output);
      else this.onShrinking(message.runs);
    };
    this.#child.on('message', onMessage).on('exit', onExit);
    return promise.finally(() => {
      clearTimeout(timer);
      this.#child.off('message', onMessage).off('exit', onExit);
    });
  }
}
