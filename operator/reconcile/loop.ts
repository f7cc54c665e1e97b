import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { pauseAfter } from '@tradewind/resilience/backoff.ts';
import { SETTLED_INTERVALS } from './intervals.ts';
import type { Reconciler } from './reconciler.ts';

export interface LoopOptions {
  clock: Clock;
  random: Random;
  logger: Logger;
  /** Returns the interval until the next reconcile. It is called after each one. */
  everyMs(): number;
  reconciler: Reconciler;
  /** Called after each reconcile. */
  onEnd(result: 'success' | 'error', tookMs: number): void;
}

const MAX_PAUSE_MS = 45_000;
/** A reconcile counts as stuck after this long. Each of its requests times out within seconds. */
const STUCK_AFTER_MS = 120_000;

/** Runs a reconciler periodically and whenever it is woken, never twice at a time. After failures it backs off. */
export class ReconcileLoop {
  readonly #options: LoopOptions;
  readonly #running: Promise<void>;
  #isStopped = false;
  /** Aborted when the reconciler must stop making changes, as when this process is no longer the leader. */
  #allowed = new AbortController();
  #resumed = Promise.withResolvers<void>();
  #pause = new AbortController();
  #reconcilingSince: number | undefined;
  /** Whether the reconciler has been settled, and not woken, since its last reconcile. */
  #wasSettled = false;

  constructor(options: LoopOptions) {
    this.#options = options;
    this.#running = this.#run();
  }

  /** Whether the current reconcile hangs. A reconcile that fails, as when a server is down, is not stuck. */
  get isStuck(): boolean {
    return (
      this.#reconcilingSince !== undefined && this.#options.clock.elapsed() - this.#reconcilingSince > STUCK_AFTER_MS
    );
  }

  /** Triggers a reconcile now. This does not shorten the backoff after a failure. */
  wake(): void {
    this.#pause.abort();
  }

  /** Stops reconciling until `resume` is called. The reconciler keeps its state. */
  suspend(): void {
    this.#allowed.abort();
    this.#pause.abort();
  }

  /** Resumes reconciling, and resets the backoff. */
  resume(): void {
    if (!this.#allowed.signal.aborted || this.#isStopped) return;
    this.#allowed = new AbortController();
    this.#resumed.resolve();
    this.#resumed = Promise.withResolvers();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.suspend();
    this.#resumed.resolve();
    await this.#running;
    await this.#options.reconciler.close?.();
  }

  async #run(): Promise<void> {
    const { clock, random, logger, everyMs } = this.#options;
    let failures = 0;
    await this.#joinIn();
    while (!this.#isStopped) {
      const { signal } = this.#allowed;
      if (this.#pause.signal.aborted) [this.#pause, this.#wasSettled] = [new AbortController(), false];
      try {
        await this.#reconcile(signal);
        failures = 0;
        await clock.sleep(this.#intervalMs(), this.#pause.signal);
      } catch (error) {
        failures += 1;
        const againInMs = Math.round(
          pauseAfter(failures, { firstMs: 3 * everyMs(), maxMs: MAX_PAUSE_MS, jitter: 2 / 3 }, random),
        );
        logger.warn({ reason: errorMessage(error), againInMs }, 'not reconciled');
        await clock.sleep(againInMs, signal);
      }
      if (signal.aborted) failures = 0;
      if (!this.#allowed.signal.aborted || this.#isStopped) continue;
      await this.#resumed.promise;
      await this.#joinIn();
    }
  }

  /** The first interval after a reconciler has settled is random, so that those that settled together do not run together. */
  #intervalMs(): number {
    const { reconciler, random, everyMs } = this.#options;
    const share = this.#wasSettled ? 1 : random.next();
    this.#wasSettled = reconciler.isSettled === true;
    return this.#wasSettled ? everyMs() * SETTLED_INTERVALS * share : everyMs();
  }

  async #reconcile(stopped: AbortSignal): Promise<void> {
    const { clock, reconciler, onEnd } = this.#options;
    const since = (this.#reconcilingSince = clock.elapsed());
    let result: 'success' | 'error' = 'error';
    try {
      await reconciler.reconcile(stopped);
      result = 'success';
    } finally {
      onEnd(result, clock.elapsed() - since);
      this.#reconcilingSince = undefined;
    }
  }

  /**
   * Waits for a random part of the interval. A new leader starts many loops, and if all reconciled at once, it would
   * not renew its Lease in time.
   */
  async #joinIn(): Promise<void> {
    const { clock, random, everyMs } = this.#options;
    [this.#pause, this.#wasSettled] = [new AbortController(), false];
    await clock.sleep(random.next() * everyMs(), this.#pause.signal);
  }
}
