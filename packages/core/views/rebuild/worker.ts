import type { Clock } from '@tradewind/chassis/clock.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { startJob, type RunningJob } from '@tradewind/chassis/scheduler/job.ts';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import { isOutage } from '@tradewind/log/parking/redelivery.ts';
import type { Log } from '@tradewind/log/port.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { Attempt, BuildInterrupted } from './attempt.ts';
import type { RebuildLease, Pace, Rebuildable } from './port.ts';
import { recordFailure, requestDiscard, requestRebuild, restartIfOutdated } from './state.ts';
import type { RebuildRequest, RebuildState, Verdict } from './state.ts';

/** This interval decides how soon a replica takes over from a dead one, and how often a rebuild retries in an outage. */
const IDLE_POLL_MS = 5_000;
const BUSY_POLL_MS = 500;

interface WorkerParts {
  log: Pick<Log, 'ends'>;
  /** The parking lot, and the consumer group of the live generation. */
  lot: Pick<ParkingLot, 'standing'>;
  group: string;
  clock: Clock;
  logger: Logger;
}

/**
 * Carries out the rebuilds of one read model. A request is stored first, then done by the first replica that claims it.
 * So a rebuild continues after its process is killed, in the same replica or in another.
 */
export class RebuildWorker<C extends Verdict> {
  readonly #generations: Rebuildable<C>;
  readonly #parts: WorkerParts;
  #stopping = AbortSignal.abort();
  #job: RunningJob | undefined;
  #builds = false;

  constructor(generations: Rebuildable<C>, parts: WorkerParts) {
    this.#generations = generations;
    this.#parts = parts;
  }

  /** Whether this process has the lease to build. */
  get builds(): boolean {
    return this.#builds;
  }

  start(): void {
    this.#job ??= this.#startJob();
  }

  /** Interrupts a build. It continues in another replica, or after the next start. */
  async stop(): Promise<void> {
    await this.#job?.stop();
    this.#job = undefined;
  }

  /** Stores a request for a rebuild. @throws CodedError `rebuild-running` · `rebuild-waits` · `nothing-retired` */
  request(request: RebuildRequest): Promise<RebuildState<C>> {
    const { clock } = this.#parts;
    return this.#wakeAfter(this.#generations.change((is, there) => requestRebuild(is, request, there, clock.now())));
  }

  /** Asks to stop the rebuild and to drop the candidate, if there is one. */
  discard(): Promise<RebuildState<C>> {
    return this.#wakeAfter(this.#generations.change(requestDiscard));
  }

  dropRetired(): Promise<void> {
    return this.#wakeAfter(this.#generations.dropRetired());
  }

  async #wakeAfter<Result>(storing: Promise<Result>): Promise<Result> {
    const stored = await storing;
    this.#job?.runSoon();
    return stored;
  }

  #startJob(): RunningJob {
    const { clock, logger, group } = this.#parts;
    let pace: Pace;
    return startJob(clock, {
      everyMs: () => (pace === 'busy' ? BUSY_POLL_MS : IDLE_POLL_MS),
      rests: () => pace === 'settled',
      run: async (signal) => {
        this.#stopping = signal;
        pace = await this.#generations.reconcile(() => this.#work(), signal);
      },
      onError(err) {
        logger.warn({ err, group }, 'rebuild not looked after');
        pace = 'watchful';
      },
    });
  }

  /** Carries out the requested build or discard, unless another process has the lease. */
  async #work(): Promise<void> {
    const lease = await this.#generations.claim();
    if (!lease) return;
    this.#builds = true;
    try {
      if (lease.state === 'discarding') await lease.discard(this.#parts.clock.now());
      if (lease.state === 'running') await this.#build(lease);
    } catch (error) {
      if (error instanceof BuildInterrupted) this.#job?.runSoon();
      else if (!this.#stopping.aborted) await this.#recordFailure(lease, error);
    } finally {
      this.#builds = false;
      await lease.release();
    }
  }

  async #build(lease: RebuildLease<C>): Promise<void> {
    const { log, lot, group, clock, logger } = this.#parts;
    const parts = { log, clock, change: lease.change.bind(lease), signal: this.#stopping };
    if (lease.isFirst) return void (await lease.build(new Attempt(parts)));
    const { departed, wanted } = await lot.standing(group);
    if (wanted) return; // A pending redrive goes first, since the candidate would lack its records.
    await lease.change((is) => restartIfOutdated(is, departed));
    const hasRedriven = () => lot.standing(group).then((now) => now.wanted || now.departed !== departed);
    const { state, comparison } = await lease.build(new Attempt({ ...parts, hasRedriven }));
    if (state === 'differs')
      logger.warn({ group, differing: comparison?.differing }, 'rebuilt read model differs, not switched');
  }

  /** A first build never gives up, because nothing can be read without it. */
  async #recordFailure(lease: RebuildLease<C>, error: unknown): Promise<void> {
    const { group, clock, logger } = this.#parts;
    const code = error instanceof CodedError ? error.code : 'internal';
    const canRetry = lease.isFirst === true || isOutage(error);
    logger.warn({ err: error, group }, canRetry ? 'rebuild waits' : 'rebuild failed');
    await lease.change((is) => recordFailure(is, { code, detail: errorMessage(error), canRetry }, clock.now()));
  }
}
