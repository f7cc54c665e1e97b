import type { Attempt } from './attempts.ts';
import type { LoadRun } from './load-run.ts';
import type { ReadCounts } from './read-load.ts';
import { parseLoadMessage, type LoadMessage } from './load-messages.ts';

/** A process that runs a load elsewhere. */
export interface RemoteLoadProcess {
  /**
   * Runs the process to its end.
   * @param line called with each line of output.
   * @returns the exit code
   */
  run(line: (text: string) => void): Promise<number>;
  /** Tells the process to end. */
  end(): Promise<void>;
}

/** A load in another process, which reports its progress. */
export class RemoteLoad implements LoadRun {
  readonly attempts: Attempt[] = [];
  readonly settledAt: number[] = [];
  readonly anomalies: string[] = [];
  settled = 0;
  resends: Record<string, number> = {};
  reads: ReadCounts = { sent: 0, slowest: 0, failed: {} };
  readonly #where: RemoteLoadProcess;
  readonly #known = new Map<string, Attempt>();
  readonly #started = Promise.withResolvers<void>();
  #last = 0;
  #ended = false;
  #failure: Error | undefined;
  #running: Promise<void> | undefined;

  constructor(where: RemoteLoadProcess) {
    this.#where = where;
  }

  async start(): Promise<void> {
    this.#running = this.#run();
    await Promise.race([
      this.#started.promise,
      this.#running.then(() => {
        throw new Error('the load ended before it began');
      }),
    ]);
  }

  async stop(): Promise<void> {
    await this.#where.end();
    await this.#running;
  }

  async #run(): Promise<void> {
    const code = await this.#where.run((line) => {
      try {
        this.#hear(parseLoadMessage(line));
      } catch (error) {
        this.#failure ??= error instanceof Error ? error : new Error(String(error));
      }
    });
    if (this.#failure) throw this.#failure;
    if (!this.#ended) throw new Error(`the load ended with code ${code} and without a last word`);
  }

  #hear(told: LoadMessage): void {
    if (told.n !== this.#last + 1)
      throw new Error(`of what the load said, ${told.n - this.#last - 1} lines are missing`);
    this.#last = told.n;
    switch (told.type) {
      case 'started':
        return this.#started.resolve();
      case 'attempt':
        return this.#attempt(told.attempt);
      case 'settled':
        this.settled = told.settled;
        this.settledAt.push(told.at);
        return;
      case 'ended':
        this.anomalies.push(...told.anomalies);
        this.resends = told.resends;
        this.reads = told.reads;
        this.#ended = true;
    }
  }

  #attempt(attempt: Attempt): void {
    const known = this.#known.get(attempt.orderId);
    if (known) return void Object.assign(known, attempt);
    this.#known.set(attempt.orderId, attempt);
    this.attempts.push(attempt);
  }
}
