import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Outbox, OutboxLane } from '../outbox.ts';
import { isRefused } from './publish.ts';
import { RecentDelay } from './recent-delay.ts';

interface LaneLeaseOptions {
  outbox: Pick<Outbox, 'acquireLease' | 'leaseLeftMs' | 'releaseLease'>;
  lane: OutboxLane;
  holder: string;
  ttlMs: number;
  clock: Clock;
  /** Makes a round trip to the broker, by which a standby learns whether the broker has stalled. */
  probe?: (() => Promise<unknown>) | undefined;
  /** Called when this relay acquires the lease in a new epoch. */
  onTakeover(): void;
}

/**
 * A broker counts as slow when a publish takes this share of the lease's duration. A quicker publish needs no renewal
 * meanwhile.
 */
const SLOW_SHARE = 1 / 3;
/** A broker that was slow counts as slow for this many lease durations, since one that stutters is quick in between. */
const SLOW_FOR_LEASES = 15;
/** A database counts as slow when a statement takes this share of a lease. A leader needs up to four between renewals. */
const SLOW_STATEMENT_SHARE = 1 / 8;
/** A broker counts as stalled when it does not answer a probe within this share of a lease. */
const PROBE_SHARE = 1 / 4;
/** A leader counts as slow rather than hung until it has taken this many times as long as the slowest recent call. */
const SLOWNESS_FACTOR = 4;
/**
 * The lease is renewed during one publish for at most this many lease durations. An earlier publish alone is no safe
 * measure, since it may have waited out an outage.
 */
const MAX_LEASES = 5;
/** A relay counts as cut off from its broker when its publishes have failed for this share of a lease. */
const CUT_OFF_SHARE = 1 / 2;
/**
 * If releasing the lease did not help, the broker is probably down for all relays. The wait before the next release
 * then doubles, up to this many lease durations.
 */
const MAX_CUT_OFF_LEASES = 15;

/** A relay's lease on one lane of the outbox. */
export class LaneLease {
  readonly #options: LaneLeaseOptions;
  #held: { epoch: number; renewAt: number; expiresAt: number } | undefined;
  #lastEpoch: number | undefined;
  /** The slowest recent publish, since the last one that did not reach the broker. */
  readonly #brokerDelay: RecentDelay;
  /** The slowest recent look at another relay's lease. */
  readonly #databaseDelay: RecentDelay;
  /** When the broker last left a probe unanswered. */
  #brokerStalledAt = -Infinity;
  /** When the current run of publishes that failed to reach the broker began. */
  #failingSince: number | undefined;
  /** How long publishes must fail before the lease is released again. After `until`, the default wait applies again. */
  #nextRelease: { afterMs: number; until: number } | undefined;

  constructor(options: LaneLeaseOptions) {
    const { clock, ttlMs } = options;
    this.#options = options;
    this.#brokerDelay = new RecentDelay(clock, { fromMs: SLOW_SHARE * ttlMs, keptMs: SLOW_FOR_LEASES * ttlMs });
    this.#databaseDelay = new RecentDelay(clock, { fromMs: SLOW_STATEMENT_SHARE * ttlMs, keptMs: ttlMs });
  }

  /** The epoch of this relay's lease; undefined once it knows that it does not hold it. */
  get epoch(): number | undefined {
    return this.#held?.epoch;
  }

  get isValid(): boolean {
    return this.#held !== undefined && this.#options.clock.elapsed() < this.#held.expiresAt;
  }

  /** Acquires the lease, or renews it after a third of its time. @returns whether this relay leads */
  async hold(): Promise<boolean> {
    const isDue = this.#held ? this.#options.clock.elapsed() >= this.#held.renewAt : await this.#isVacant();
    if (isDue) await this.#acquire();
    return this.#held !== undefined;
  }

  get ttlMs(): number {
    return this.#options.ttlMs;
  }

  /**
   * Renews the lease while a slow broker accepts a page of rows. Otherwise the lease would pass to another relay during
   * each publish, and relays would send the same page in turns without ever deleting it. A relay whose publish hangs
   * still loses the lease.
   */
  async holdDuring(publish: () => Promise<unknown>): Promise<void> {
    const { clock, ttlMs } = this.#options;
    const beganAt = clock.elapsed();
    const maxWaitMs = Math.min(SLOWNESS_FACTOR * this.#brokerDelay.ms, MAX_LEASES * ttlMs);
    const ended = new AbortController();
    const renewing = this.#renewUntil(beganAt + maxWaitMs, ended.signal);
    try {
      await publish();
      this.#brokerDelay.noteCall(beganAt);
      this.#failingSince = undefined;
      this.#nextRelease = undefined;
    } catch (error) {
      if (!isRefused(error)) this.#brokerDelay.forget();
      this.#failingSince = isRefused(error) ? undefined : (this.#failingSince ?? beganAt);
      throw error;
    } finally {
      ended.abort('published');
      await renewing;
    }
  }

  /**
   * Renews the lease at half of its time during a wait, which a rest may make long.
   * @param endWait is called when the renewals end, so that the relay's next pass deals with one that has failed.
   */
  async holdThrough(wait: Promise<void>, endWait: () => void): Promise<void> {
    if (!this.#held) return wait;
    const { clock, ttlMs } = this.#options;
    let renewal: { ended: AbortController; renewing: Promise<void> } | undefined;
    const cancel = clock.after(Math.max(0, this.#held.expiresAt - ttlMs / 2 - clock.elapsed()), () => {
      const ended = new AbortController();
      renewal = { ended, renewing: this.#renewUntil(Infinity, ended.signal, ttlMs / 6).then(endWait) };
    });
    await wait;
    cancel();
    renewal?.ended.abort('waited');
    await renewal?.renewing;
  }

  /**
   * Releases the lease of a relay that reaches its database but not its broker. Otherwise it would renew the lease
   * between its attempts, and keep out a relay that could publish.
   * @returns whether the lease was released
   */
  async releaseIfCutOff(): Promise<boolean> {
    const { clock, ttlMs } = this.#options;
    const [now, maxMs] = [clock.elapsed(), MAX_CUT_OFF_LEASES * ttlMs];
    const afterMs =
      this.#nextRelease && now < this.#nextRelease.until ? this.#nextRelease.afterMs : CUT_OFF_SHARE * ttlMs;
    if (this.#failingSince === undefined || now - this.#failingSince < afterMs) return false;
    this.#nextRelease = { afterMs: Math.min(2 * afterMs, maxMs), until: now + 4 * maxMs };
    this.#failingSince = undefined;
    await this.release();
    return true;
  }

  /** Gives up the lease after the store has refused this epoch. */
  lose(epoch: number): void {
    if (this.#held?.epoch === epoch) this.#held = undefined;
  }

  async release(): Promise<void> {
    const { outbox, lane, holder } = this.#options;
    this.#held = undefined;
    // A failed release is ignored, since the lease expires by itself.
    await outbox.releaseLease(lane, holder).catch(() => undefined);
  }

  /**
   * Whether a standby may take the lease. A server that keeps the standby waiting has also delayed the leader, so the
   * leader gets more time.
   */
  async #isVacant(): Promise<boolean> {
    const { outbox, lane, holder, clock, ttlMs } = this.#options;
    const askedAt = clock.elapsed();
    const leftMs = await outbox.leaseLeftMs?.(lane, holder).finally(() => this.#databaseDelay.noteCall(askedAt));
    // The store judges a lease that lasts too long: it may come from a clock that was ahead.
    if (leftMs === undefined || leftMs > ttlMs) return true;
    if (-leftMs <= SLOWNESS_FACTOR * this.#databaseDelay.ms) return false;
    return -leftMs > MAX_LEASES * ttlMs || !(await this.#hasBrokerStalled());
  }

  /** Whether the broker has stalled within the last lease. A broker that refuses the probe has not stalled. */
  async #hasBrokerStalled(): Promise<boolean> {
    const { probe, clock, ttlMs } = this.#options;
    if (!probe) return false;
    const answered = new AbortController();
    const end = () => answered.abort('answered');
    probe().then(end, end);
    await clock.sleep(PROBE_SHARE * ttlMs, answered.signal);
    if (!answered.signal.aborted) this.#brokerStalledAt = clock.elapsed();
    return clock.elapsed() - this.#brokerStalledAt < ttlMs;
  }

  async #acquire(): Promise<void> {
    const { outbox, lane, holder, clock, ttlMs, onTakeover } = this.#options;
    const now = clock.elapsed();
    const epoch = await outbox.acquireLease(lane, holder, ttlMs);
    this.#held = epoch === undefined ? undefined : { epoch, renewAt: now + ttlMs / 3, expiresAt: now + ttlMs };
    if (epoch === undefined || epoch === this.#lastEpoch) return;
    this.#lastEpoch = epoch;
    this.#failingSince = undefined;
    onTakeover();
  }

  /** @param lateMs how long after the usual time each renewal is made */
  async #renewUntil(deadline: number, ended: AbortSignal, lateMs = 0): Promise<void> {
    const { clock } = this.#options;
    try {
      while (this.#held && this.#held.renewAt < deadline) {
        await clock.sleep(Math.max(0, this.#held.renewAt + lateMs - clock.elapsed()), ended);
        if (ended.aborted || this.epoch === undefined) return;
        await this.#acquire();
      }
    } catch {
      // The store is unavailable. The relay's next statement reports that.
    }
  }
}
