import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { startJob, type RunningJob } from '@tradewind/chassis/scheduler/job.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import { isOutage } from '@tradewind/log/parking/redelivery.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { StoredPositions } from '../../parts/part.ts';
import { startConsumer } from '../consumer/consumer.ts';
import { groupOf } from '../declared-view.ts';
import type { ReadModelWriter, StoredReadModel } from '../life-cycle/read-model.ts';
import type { RunningView } from '../running-view.ts';
import { Build, clearParked } from './build.ts';
import {
  BuildInterrupted,
  claim,
  discardCandidate,
  dropIfUnusedSince,
  dropRetired,
  existingOf,
  hasWork,
  isEmpty,
  noGenerations,
  notePacking,
  noteUse,
  release,
  renew,
  UNUSED_AFTER_MS,
  type Generations,
} from './generations.ts';
import { reconcileSqlView } from './publish.ts';
import { Respelling } from './respelling.ts';
import { recordFailure, requestDiscard, requestRebuild, type RebuildRequest, type RebuildState } from './state.ts';
import { storedPositions } from './stored-positions.ts';
import { loadView } from './stored-view.ts';

/**
 * How long the start waits for a view's first build. A small view is then ready, and a large one must not hold up the
 * service's other parts.
 */
const START_WAIT_MS = 2_000;
/** How long an unused version's generation is kept. Until then, a release that is rolled back only has to catch up. */
export const KEEP_UNUSED_VERSION_MS = 24 * 3_600_000;

/**
 * How soon the next pass comes. The longer interval decides how soon a replica takes over from a dead one, and how often a
 * rebuild retries in an outage. A `settled` view may wait longer while the process rests.
 */
const PACES_MS = { busy: 500, watchful: 5_000, settled: 5_000 };
type Pace = keyof typeof PACES_MS;

/**
 * The writer of a view. It reconciles the store with the view's catalogues: it builds, switches and deletes generations, and runs
 * the consumer once this version has a live one. A request is stored first, and then carried out by the first replica that claims
 * it. So a rebuild continues after its process is killed, in the same replica or in another.
 */
export class ViewReconciler implements ReadModelWriter {
  readonly positions: StoredPositions;
  readonly #running: RunningView;
  readonly #respelling: Respelling;
  #job: RunningJob | undefined;
  #consumer: Stoppable | undefined;
  #onReady: () => void = () => undefined;

  constructor(running: RunningView) {
    this.positions = storedPositions(running);
    this.#running = running;
    this.#respelling = new Respelling(running);
  }

  load(): Promise<StoredReadModel> {
    return loadView(this.#running);
  }

  async start({ isBuilt }: { isBuilt: boolean }): Promise<Stoppable> {
    const { runtime, parking, replacedGroup } = this.#running;
    // The view has its own copies of these records by now.
    if (replacedGroup !== undefined) await clearParked(parking.lot, replacedGroup);
    const ready = new AbortController();
    this.#onReady = () => ready.abort('ready');
    if (isBuilt) await this.#consume(true);
    this.#job ??= this.#startJob();
    await runtime.clock.sleep(START_WAIT_MS, ready.signal);
    return this;
  }

  /** Interrupts a build. It continues in another replica, or after the next start. */
  async stop(): Promise<void> {
    await this.#job?.stop();
    this.#job = undefined;
    await this.#consume(false);
  }

  /** @throws CodedError `rebuild-running` · `rebuild-waits` · `nothing-retired` */
  requestRebuild(request: RebuildRequest): Promise<RebuildState> {
    const { clock } = this.#running.runtime;
    return this.#request((is) => requestRebuild(is.rebuild, request, existingOf(is), clock.now()));
  }

  /** Asks to stop the rebuild and to drop the candidate, if there is one. */
  discard(): Promise<RebuildState> {
    return this.#request((is) => requestDiscard(is.rebuild, existingOf(is)));
  }

  /** Drops the retired generation, and the generations of other versions that no longer run. */
  async dropRetired(): Promise<void> {
    const { catalogues } = this.#running;
    const own = await catalogues.change(dropRetired);
    if (own.live !== undefined) await this.#dropUnusedVersions(await catalogues.all(), UNUSED_AFTER_MS);
    this.#job?.runSoon();
  }

  async #request(toRebuild: (is: Generations) => RebuildState): Promise<RebuildState> {
    const { rebuild } = await this.#running.catalogues.change((is) => ({ ...is, rebuild: toRebuild(is) }));
    this.#job?.runSoon();
    return rebuild;
  }

  #startJob(): RunningJob {
    const { runtime, parking } = this.#running;
    let pace: Pace = 'watchful';
    return startJob(runtime.clock, {
      everyMs: () => PACES_MS[pace],
      rests: () => pace === 'settled',
      run: async (signal) => {
        pace = await this.#reconcile(signal);
      },
      onError(err) {
        runtime.logger.warn({ err, group: parking.group }, 'rebuild not looked after');
        pace = 'watchful';
      },
    });
  }

  /** @returns `watchful` beside another version's generation: each version must go on noting that it is in use */
  async #reconcile(signal: AbortSignal): Promise<Pace> {
    const { view, catalogues, runtime } = this.#running;
    const noted = (is: Generations) => noteUse(is, runtime.clock.now());
    const all = await catalogues.all();
    const seen = all.get(view.version) ?? noGenerations;
    let own = noted(seen) === seen ? seen : await catalogues.change(noted);
    await this.#consume(own.live !== undefined);
    if (hasWork(own)) {
      await this.#work(signal);
      own = await catalogues.own();
    }
    await this.#consume(own.live !== undefined);
    await reconcileSqlView(this.#running, all.set(view.version, own)).catch((error: unknown) =>
      runtime.logger.warn({ err: error, group: this.#running.parking.group }, 'SQL view not brought up to date'),
    );
    if (own.live !== undefined) await this.#dropUnusedVersions(all, KEEP_UNUSED_VERSION_MS);
    await catalogues.purge(all, signal);
    await this.#respelling.runIfDue(own, signal);
    if (own.live === undefined || hasWork(own)) return own.rebuild.error ? 'watchful' : 'busy';
    return [...all].every(([version, each]) => version === view.version || isEmpty(each)) ? 'settled' : 'watchful';
  }

  /** Carries out the requested build or discard, unless another process has the lease. */
  async #work(signal: AbortSignal): Promise<void> {
    const { catalogues, runtime } = this.#running;
    const { clock } = runtime;
    const holder = runtime.random.id();
    const claimed = await catalogues.change((is) => claim(is, holder, clock.now()));
    if (claimed.builder?.holder !== holder) return;
    try {
      if (claimed.rebuild.state === 'running') await new Build(this.#running, holder, signal).run(claimed);
      if (claimed.rebuild.state === 'discarding')
        await catalogues.change((is) => discardCandidate(renew(is, holder, clock.now()), clock.now()));
    } catch (error) {
      if (error instanceof BuildInterrupted) this.#job?.runSoon();
      else if (!signal.aborted) await this.#recordFailure(error, holder, claimed);
    } finally {
      await catalogues.change((is) => release(is, holder));
    }
  }

  /** A first build never gives up, because nothing can be read without it. */
  async #recordFailure(error: unknown, holder: string, { live }: Generations): Promise<void> {
    const { catalogues, parking, runtime } = this.#running;
    const code = error instanceof CodedError ? error.code : 'internal';
    const canRetry = live === undefined || isOutage(error);
    runtime.logger.warn({ err: error, group: parking.group }, canRetry ? 'rebuild waits' : 'rebuild failed');
    const failure = { code, detail: errorMessage(error), canRetry };
    const now = runtime.clock.now();
    await catalogues.change((is) => ({ ...renew(is, holder, now), rebuild: recordFailure(is.rebuild, failure, now) }));
  }

  async #consume(wanted: boolean): Promise<void> {
    if (wanted) {
      this.#consumer ??= await this.#startConsumer();
      return this.#onReady();
    }
    await this.#consumer?.stop();
    this.#consumer = undefined;
  }

  async #startConsumer(): Promise<Stoppable> {
    const { view, catalogues } = this.#running;
    if (view.fold.appendsTo !== undefined) await catalogues.change((is) => notePacking(is, view.fold));
    return startConsumer(this.#running);
  }

  async #dropUnusedVersions(all: Map<number, Generations>, unusedMs: number): Promise<void> {
    const { view, service, catalogues, parking, runtime } = this.#running;
    const drop = (is: Generations) => dropIfUnusedSince(is, runtime.clock.now() - unusedMs);
    for (const [version, generations] of all) {
      if (version === view.version || drop(generations) === generations) continue;
      const dropped = await catalogues.change(drop, version);
      if (isEmpty(dropped)) await clearParked(parking.lot, groupOf(service, { ...view, version }));
    }
  }
}
