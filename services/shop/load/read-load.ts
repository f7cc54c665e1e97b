import { setTimeout as sleep } from 'node:timers/promises';
import { describeCause, RetryingClient, type ClientOptions } from '@tradewind/client/client.ts';

/** The outcomes of reads that are never retried. */
export interface ReadCounts {
  sent: number;
  /** Longest time until an answer or a failure, in ms. */
  slowest: number;
  /** The number of failed reads, by path and by status or error. */
  failed: Record<string, number>;
}

interface ReadLoadOptions extends Pick<ClientOptions, 'origin' | 'token'> {
  /** The paths to read, in turn. */
  paths: string[];
  /** The rate of reads; 0 for none. */
  perSecond: number;
}

/** Reads at a steady rate, whether earlier ones were answered or not. Its client never tries again. */
export class ReadLoad {
  readonly counts: ReadCounts = { sent: 0, slowest: 0, failed: {} };
  readonly #options: ReadLoadOptions;
  readonly #client: RetryingClient;
  readonly #underWay = new Set<Promise<void>>();
  #running: Promise<void> | undefined;
  #over = false;

  constructor(options: ReadLoadOptions) {
    this.#options = options;
    this.#client = new RetryingClient({ ...options, retryWindowMs: 0 });
  }

  start(): void {
    if (this.#options.perSecond > 0) this.#running = this.#run();
  }

  /** Resolves when the last read was answered. */
  async stop(): Promise<void> {
    this.#over = true;
    await this.#running;
    await Promise.all(this.#underWay);
    await this.#client.close();
  }

  async #run(): Promise<void> {
    const { paths, perSecond } = this.#options;
    for (let due = Date.now(); !this.#over; due += 1_000 / perSecond) {
      await sleep(Math.max(0, due - Date.now()));
      const read = this.#read(paths[this.counts.sent % paths.length] ?? '/').finally(() => this.#underWay.delete(read));
      this.#underWay.add(read);
    }
  }

  async #read(path: string): Promise<void> {
    this.counts.sent += 1;
    const begun = Date.now();
    const reply = await this.#client.send({ method: 'GET', path }).catch((error: Error) => error);
    this.counts.slowest = Math.max(this.counts.slowest, Date.now() - begun);
    if ('status' in reply && reply.status === 200) return;
    const failure = `GET ${path}: ${describeCause(reply)}`;
    this.counts.failed[failure] = (this.counts.failed[failure] ?? 0) + 1;
  }
}
