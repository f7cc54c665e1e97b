import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import { HISTORY_GROUP } from '../messaging/history-consumer.ts';
import { createSetAsideFilter } from '../messaging/record-filter.ts';
import { rebuildErrors } from '@tradewind/views/rebuild/errors.ts';
import type { GenerationSize, CandidateBuild } from '../read-model/generations.ts';
import type { ReadModel } from '../read-model/port.ts';
import { discardCandidate, rebuild, RebuildAborted } from './rebuild.ts';
import {
  requestRebuild,
  restartIfOutdated,
  recordFailure,
  requestDiscard,
  type ExistingGenerations,
  type RebuildRequest,
} from '@tradewind/views/rebuild/state.ts';
import type { RebuildState } from '../read-model/comparison.ts';

/**
 * The interval at which the stored rebuild state is polled. It decides how soon a replica takes over the rebuild of a
 * dead process, and how often a rebuild retries during an outage.
 */
const POLL_INTERVAL_MS = 5_000;
/** The most attempts to update the stored state, which other processes may change at the same time. */
const MAX_ATTEMPTS = 20;

interface Parts {
  model: Pick<ReadModel, 'generations'>;
  log: Log;
  lot: Pick<ParkingLot, 'aside' | 'standing'>;
  clock: Clock;
  logger: Logger;
}

/**
 * Carries out the rebuild that the stored state asks for. A request is stored first, then done by the first replica
 * that claims it. So a rebuild continues after its process is killed, in the same replica or in another.
 */
export class RebuildWorker {
  readonly #parts: Parts;
  #stop = new AbortController();
  #wake = new AbortController();
  #running: Promise<void> | undefined;
  #builds = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  start(): void {
    this.#stop = new AbortController();
    this.#running ??= this.#run();
  }

  /** Interrupts a rebuild. It continues after the next start, or in another replica. */
  async stop(): Promise<void> {
    this.#stop.abort(new Error('The service is stopping.'));
    this.#wake.abort();
    await this.#running;
    this.#running = undefined;
  }

  /** Whether this process has the claim to build. */
  get builds(): boolean {
    return this.#builds;
  }

  /** Reads the state of the last rebuild, whichever replica ran it. */
  async state(): Promise<RebuildState> {
    return (await this.#parts.model.generations.loadState()).state;
  }

  async status(): Promise<{ state: RebuildState; generations: GenerationSize[] }> {
    const { generations } = this.#parts.model;
    const [{ state }, list] = await Promise.all([generations.loadState(), generations.list()]);
    return { state, generations: list };
  }

  /** Stores the request. @throws CodedError `rebuild-running` · `rebuild-waits` · `nothing-retired` */
  request(request: RebuildRequest): Promise<RebuildState> {
    return this.#change((is, there) => requestRebuild(is, request, there, this.#parts.clock.now()));
  }

  /** Asks to stop the rebuild and to drop the candidate, if there is one. */
  discard(): Promise<RebuildState> {
    return this.#change(requestDiscard);
  }

  /** Drops the retired generation, if there is one. */
  dropRetired(): Promise<void> {
    return this.#parts.model.generations.dropRetired();
  }

  async #change(to: (is: RebuildState, there: ExistingGenerations) => RebuildState): Promise<RebuildState> {
    const { generations } = this.#parts.model;
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
      const [{ revision, state }, list] = await Promise.all([generations.loadState(), generations.list()]);
      const has = (name: GenerationSize['name']): boolean => list.some((each) => each.name === name);
      const next = to(state, { candidate: has('candidate'), retired: has('retired') });
      if (next !== state && !(await generations.saveState(next, revision))) continue;
      this.#wake.abort();
      return next;
    }
    throw rebuildErrors.error('rebuild-running', 'Its state changes faster than it can be asked for.');
  }

  async #run(): Promise<void> {
    const { clock, logger } = this.#parts;
    while (!this.#stop.signal.aborted) {
      this.#wake = new AbortController();
      await this.#look().catch((error: unknown) => logger.warn({ err: error }, 'rebuild not looked after'));
      if (!this.#stop.signal.aborted) await clock.sleep(POLL_INTERVAL_MS, this.#wake.signal);
    }
  }

  async #look(): Promise<void> {
    const { generations } = this.#parts.model;
    if (!isPending((await generations.loadState()).state)) return;
    const site = await generations.claim();
    if (!site) return;
    this.#builds = true;
    try {
      await this.#work(site);
    } catch (error) {
      await this.#stumble(error);
    } finally {
      this.#builds = false;
      await site.release();
    }
  }

  async #work(site: CandidateBuild): Promise<void> {
    const {
      model: { generations },
      log,
      lot,
      clock,
      logger,
    } = this.#parts;
    const {
      state: { state },
    } = await generations.loadState();
    if (state === 'discarding') return discardCandidate({ build: site, clock });
    if (state !== 'running') return;
    const { departed, wanted } = await lot.standing(HISTORY_GROUP);
    // A pending redrive of parked records goes first, since the candidate would lack those records.
    if (wanted || !(await this.#begunSince(departed))) return;
    const stale = async (): Promise<boolean> => {
      const now = await lot.standing(HISTORY_GROUP);
      return now.wanted || now.departed !== departed;
    };
    const ended = await rebuild(
      { generations, build: site, log, clock },
      { filter: createSetAsideFilter(lot, HISTORY_GROUP), stale, signal: this.#stop.signal },
    );
    if (ended.state === 'differs')
      logger.warn({ comparison: ended.comparison }, 'rebuilt read model differs, not switched');
  }

  async #begunSince(departed: number): Promise<boolean> {
    const { generations } = this.#parts.model;
    const { revision, state } = await generations.loadState();
    const next = restartIfOutdated(state, departed);
    return next === state || generations.saveState(next, revision);
  }

  async #stumble(error: unknown): Promise<void> {
    const {
      model: { generations },
      clock,
      logger,
    } = this.#parts;
    if (error instanceof RebuildAborted) return this.#wake.abort();
    if (this.#stop.signal.aborted) return;
    const coded = error instanceof CodedError ? error : undefined;
    const failure = {
      code: coded?.code ?? 'internal',
      detail: error instanceof Error ? error.message : String(error),
      canRetry: coded?.canRetry ?? false,
    };
    logger.warn({ err: error }, failure.canRetry ? 'rebuild waits' : 'rebuild failed');
    const { revision, state } = await generations.loadState();
    await generations.saveState(recordFailure(state, failure, clock.now()), revision);
  }
}

function isPending({ state }: RebuildState): boolean {
  return state === 'running' || state === 'discarding';
}
