import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { ApiServerError } from './api-server-error.ts';
import type { ApiServer } from './api-server.ts';
import { LeaseRecord } from './lease-record.ts';
import { leaseTimes, SHORTEST_LEASE_SECONDS, type LeaseTimes } from './lease-times.ts';
import type { Lease } from './objects.ts';

/** The state of this process in the leader election. */
export type LeaderState =
  /** This process holds the Lease. */
  | 'leads'
  /** This process held the Lease, but its renewal was not confirmed in time. No other leader is known. */
  | 'unsure'
  /** Another process is the leader, or may have been the leader since this process last was. */
  | 'follows';

interface LeaderElectionOptions {
  api: ApiServer;
  namespace: string;
  /** Name of the Lease. */
  name: string;
  /** Identifies this process as the Lease's holder. It must differ between processes. */
  identity: string;
  /** How long the Lease lasts at least. Default: 2 s. */
  leaseSeconds?: number;
  clock: Clock;
  logger: Logger;
  /** Called whenever the state of this process changes. */
  changed(leaderState: LeaderState): void;
}

/** Interval at which a process that does not lead tries to get the Lease. It finds a released Lease within this time. */
const TRY_EVERY_MS = 500;
/** Decay factor of the slowest recent response time of the API server. */
const REMEMBERED = 0.7;
const CONFLICT = 409;
const MISSING = 404;

/**
 * Elects one of several processes as leader, by a Lease. Clocks of different machines are never compared: a Lease
 * counts as expired when this process has seen no change to it for its whole duration.
 */
export class LeaderElection {
  readonly #options: LeaderElectionOptions;
  readonly #lease: LeaseRecord;
  readonly #stopped = new AbortController();
  #running: Promise<void> | undefined;
  #seen: { version: string; at: number } | undefined;
  /** The Lease as this process last wrote it, as long as no other writer is known. */
  #own: Lease | undefined;
  /** The Lease's number of transitions when this process last acquired it. */
  #term: number | undefined;
  /** The slowest recent response time of the API server. */
  #slowestMs = 0;
  /** When a renewal was last confirmed too late, or not at all. */
  #lateAt = -Infinity;
  #cancelGivingUp = (): void => undefined;
  #leaderState: LeaderState = 'follows';
  #holder: string | undefined;

  constructor(options: LeaderElectionOptions) {
    this.#options = options;
    this.#lease = new LeaseRecord(options.name, { ...options, leases: options.api.election });
  }

  get leads(): boolean {
    return this.#leaderState === 'leads';
  }

  /** The identity of the leader, as last read from the Lease. */
  get holder(): string | undefined {
    return this.#holder;
  }

  start(): void {
    this.#running ??= this.#run();
  }

  /** Stops campaigning and releases the Lease, so that another process takes over at once. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#running;
    this.#cancelGivingUp();
    const mayHold = this.#leaderState !== 'follows';
    this.#enter('follows');
    if (!mayHold) return;
    const lease = await this.#lease.read().catch(() => undefined);
    if (lease?.spec?.holderIdentity === this.#options.identity)
      await this.#lease.write(lease, { spec: { holderIdentity: '', leaseDurationSeconds: 1 } }).catch(() => undefined);
  }

  async #run(): Promise<void> {
    const { clock, logger } = this.#options;
    while (!this.#stopped.signal.aborted) {
      try {
        if (!(await this.#take())) this.#enter('follows');
      } catch (error) {
        logger.warn({ reason: errorMessage(error) }, 'leadership not renewed');
      }
      await clock.sleep(this.#own && this.leads ? this.#times().renewEveryMs : TRY_EVERY_MS, this.#stopped.signal);
    }
  }

  /**
   * Acquires or renews the Lease. The leader renews without reading it first: if another process has written it, the
   * API server refuses the write.
   * @returns whether this process now holds the Lease
   */
  async #take(): Promise<boolean> {
    if (this.#own && (await this.#write(this.#own))) return true;
    const lease = await this.#lease.read();
    this.#holder = lease?.spec?.holderIdentity || undefined;
    return !this.#isHeldByAnother(lease) && this.#write(lease);
  }

  #isHeldByAnother(lease: Lease | undefined): boolean {
    const { identity, clock } = this.#options;
    const version = lease?.metadata.resourceVersion ?? '';
    if (this.#seen?.version !== version) this.#seen = { version, at: clock.elapsed() };
    const { holderIdentity: holder, leaseDurationSeconds: seconds = SHORTEST_LEASE_SECONDS } = lease?.spec ?? {};
    return Boolean(holder) && holder !== identity && clock.elapsed() - this.#seen.at < seconds * 1_000;
  }

  /**
   * Writes the Lease with this process as its holder.
   * @returns false if another process wrote it first
   */
  async #write(before: Lease | undefined): Promise<boolean> {
    const { identity, clock } = this.#options;
    const { seconds: leaseDurationSeconds, leadsForMs } = this.#times();
    const begun = clock.elapsed();
    this.#own = undefined;
    try {
      this.#own = await this.#lease.write(before, { spec: { holderIdentity: identity, leaseDurationSeconds } });
    } catch (error) {
      if (error instanceof ApiServerError && [CONFLICT, MISSING].includes(error.status)) return false;
      throw error;
    } finally {
      this.#slowestMs = Math.max(clock.elapsed() - begun, this.#slowestMs * REMEMBERED);
    }
    this.#holder = identity;
    this.#leadUntil(begun + leadsForMs, this.#own.spec?.leaseTransitions);
    return true;
  }

  /** Makes this process the leader until `end`. A renewal that is confirmed after `end` has no effect. */
  #leadUntil(end: number, term: number | undefined): void {
    const { clock } = this.#options;
    const leftMs = end - clock.elapsed();
    this.#cancelGivingUp();
    if (term !== this.#term) this.#enter('follows');
    this.#term = term;
    if (leftMs <= 0) return this.#giveUp();
    this.#enter('leads');
    this.#cancelGivingUp = clock.after(leftMs, () => this.#giveUp());
  }

  #giveUp(): void {
    if (!this.leads) return;
    this.#lateAt = this.#options.clock.elapsed();
    this.#enter('unsure');
  }

  #times(): LeaseTimes {
    const { clock, leaseSeconds = SHORTEST_LEASE_SECONDS } = this.#options;
    return leaseTimes({ leaseSeconds, slowestMs: this.#slowestMs, lateAgoMs: clock.elapsed() - this.#lateAt });
  }

  #enter(leaderState: LeaderState): void {
    if (this.#leaderState === leaderState) return;
    this.#leaderState = leaderState;
    this.#options.logger.info(
      { office: leaderState },
      {
        leads: 'this process is now the leader',
        unsure: 'the Lease was not renewed in time, so this process stops reconciling',
        follows: 'follows',
      }[leaderState],
    );
    this.#options.changed(leaderState);
  }
}
