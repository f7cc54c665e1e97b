import type { Job } from '@tradewind/chassis/clock.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { jobOf, pauseOf } from '@tradewind/chassis/scheduler/job.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { pauseAfter, type Backoff } from '@tradewind/resilience/backoff.ts';
import { outboxChannel, type OutboxLane } from '../outbox.ts';
import { LaneLease } from './lease.ts';
import { Pace, type PaceSettings } from './pace.ts';
import { OutboxPasses, type PassOptions, type PassSettings } from './passes.ts';

export interface RelaySettings extends PaceSettings, PassSettings {
  /** How long a lease lasts unless it is renewed. */
  ttlMs: number;
  /** How often the outbox is polled if no wakeup comes. */
  pollMs: number;
}

interface RelayWorkerOptions extends Omit<PassOptions, 'stopping'> {
  holder: string;
  probe?: (() => Promise<unknown>) | undefined;
  wakeup: Wakeup;
  random: Random;
  settings: RelaySettings;
}

/**
 * The backoff after a failed publish. Five pauses always add up to more than a second, after which a relay that cannot
 * reach its broker gives up its lease. If that took a sixth pause, another relay would take over late.
 */
const BACKOFF: Backoff = { firstMs: 65, maxMs: 2_000, jitter: 0.5 };
/** The delete of published rows waits this long for the next scan, so that both share one statement. */
const DELETE_DELAY_MS = 250;

/**
 * Decides when the relay makes its next pass over one lane of the outbox: only while it holds the lease, on a wakeup or
 * a poll, and with backoff after a failure.
 */
export class RelayWorker {
  readonly #options: RelayWorkerOptions;
  readonly #passes: OutboxPasses;
  readonly #pace: Pace;
  readonly #lease: LaneLease;
  readonly #job: Job;
  readonly #stopping = new AbortController();
  #nudge = new AbortController();
  #hinted = false;
  #unlisten: () => void = () => undefined;
  #loop: Promise<void> = Promise.resolve();

  constructor(options: RelayWorkerOptions) {
    this.#options = options;
    this.#pace = new Pace(options.settings);
    this.#job = jobOf(options.clock, `outbox-${options.lane}`);
    this.#lease = new LaneLease({
      ...options,
      ttlMs: options.settings.ttlMs,
      onTakeover: () => {
        this.#passes.rewind();
        options.counts.tookOver(options.lane);
      },
    });
    this.#passes = new OutboxPasses({ ...options, stopping: this.#stopping.signal }, this.#lease);
  }

  get lane(): OutboxLane {
    return this.#options.lane;
  }

  get leads(): boolean {
    return this.#lease.isValid;
  }

  start(): void {
    const { name, lane, wakeup, clock } = this.#options;
    this.#unlisten = wakeup.listen(outboxChannel(name, lane), () => {
      // The polls of a standby find out whether the leader lives. Those of a leader renew its lease, unless that is kept anyway.
      if (this.#lease.epoch === undefined || !clock.scheduling?.keepsLeases) this.#job.wake();
      if (this.#lease.epoch === undefined) return; // A standby ignores the wakeup, since the leading relay acts on it.
      this.#hinted = true;
      this.#nudge.abort('hint');
    });
    this.#loop = this.#run();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#nudge.abort('stop');
    this.#unlisten();
    await this.#loop;
    // If the delete fails, the next leader publishes these rows again.
    await this.#passes.deletePublished().catch(() => undefined);
    await this.#lease.release();
  }

  async #run(): Promise<void> {
    const { logger, name, lane, random, counts, clock, settings } = this.#options;
    for (let failures = 0; !this.#stopping.signal.aborted;) {
      try {
        this.#hinted = false;
        const beganAt = clock.elapsed();
        const more = (await this.#lease.hold()) && (await this.#passes.run());
        this.#pace.recordPass({ beganAt, endedAt: clock.elapsed(), rows: this.#passes.undeleted });
        failures = 0;
        if (!more) await this.#waitForNextPass();
      } catch (error) {
        failures += 1;
        counts.failed(lane);
        logger.warn({ err: error, name, lane, failures }, 'the relay could not publish');
        // After releasing the lease, this relay waits for two poll intervals, so that a standby relay can acquire it.
        const standBackMs = (await this.#lease.releaseIfCutOff()) ? 2 * settings.pollMs : 0;
        await clock.sleep(Math.max(pauseAfter(failures, BACKOFF, random), standBackMs), this.#stopping.signal);
      }
    }
  }

  /**
   * Waits for a wakeup or the next poll. Published rows are deleted together with the next scan if that follows soon,
   * or else before the wait.
   */
  async #waitForNextPass(): Promise<void> {
    const { clock, settings } = this.#options;
    const delayMs = this.#pace.delayAt(clock.elapsed());
    if (delayMs > 0) await clock.sleep(delayMs, this.#stopping.signal);
    if (this.#passes.undeleted > 0) await this.#waitForHint(Math.min(DELETE_DELAY_MS, settings.pollMs), false);
    if (this.#hinted) return;
    await this.#passes.deletePublished();
    await this.#waitForHint(settings.pollMs, true);
  }

  async #waitForHint(ms: number, rests: boolean): Promise<void> {
    if (this.#hinted || this.#stopping.signal.aborted) return;
    this.#nudge = new AbortController();
    const { clock, lane } = this.#options;
    const sleeping = pauseOf(clock, { kind: `outbox-${lane}`, everyMs: ms, rests }, this.#nudge.signal);
    await (clock.scheduling?.keepsLeases
      ? this.#lease.holdThrough(sleeping, () => this.#nudge.abort('lease'))
      : sleeping);
  }
}
