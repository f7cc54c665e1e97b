import { pollingClock } from '@tradewind/chassis/clock.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import { isOutage } from '@tradewind/log/parking/redelivery.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { startConsumer } from '../consumer/consumer.ts';
import { groupOf } from '../declared-view.ts';
import { indexNamesOf } from '../indexes/indexes.ts';
import type { RunningView } from '../running-view.ts';
import { Build, BuildInterrupted, clearParked } from './build.ts';
import {
  claim,
  discardCandidate,
  dropIfUnusedSince,
  dropRetired,
  forgetGarbage,
  hasWork,
  isEmpty,
  noGenerations,
  noteUse,
  release,
  UNUSED_AFTER_MS,
  type Generations,
} from './generations.ts';
import { reconcileSqlView } from './publish.ts';
import { recordFailure, requestDiscard, requestRebuild, type RebuildRequest } from './state.ts';

const IDLE_POLL_MS = 5_000;
const BUSY_POLL_MS = 500;
/**
 * How long the start waits for a view's first build. A small view is then ready, and a large one must not hold up the
 * service's other parts.
 */
const START_WAIT_MS = 2_000;
/** How long an unused version's generation is kept. Until then, a release that is rolled back only has to catch up. */
export const KEEP_UNUSED_VERSION_MS = 24 * 3_600_000;

type Rebuild = Generations['rebuild'];

/**
 * Reconciles the store with a view's catalogues: builds, switches and deletes generations, and runs the consumer once
 * this version has a live one. Requests are stored first, so any replica of the version can continue after a crash.
 */
export class RebuildReconciler {
  readonly #running: RunningView;
  #stopping = new AbortController();
  #wake = new AbortController();
  #loop: Promise<void> | undefined;
  #consumer: Stoppable | undefined;
  #onReady: () => void = () => undefined;

  constructor(running: RunningView) {
    this.#running = running;
  }

  /**
   * Starts reconciling.
   * @throws CodedError `declaration-invalid` if an index has changed and the version has not
   */
  async start(): Promise<void> {
    const { view, catalogues, runtime } = this.#running;
    const stored = await catalogues.own();
    if (!isEmpty(stored)) checkIndexes(view, stored);
    const ready = new AbortController();
    this.#onReady = () => ready.abort();
    this.#stopping = new AbortController();
    if (stored.live !== undefined) await this.#consume(true);
    this.#loop = this.#run();
    await runtime.clock.sleep(START_WAIT_MS, ready.signal);
  }

  /** Interrupts a build. It continues in another replica, or after the next start. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#wake.abort();
    await this.#loop;
    await this.#consume(false);
  }

  /**
   * Stores a request for a rebuild.
   * @throws CodedError `rebuild-running` · `rebuild-waits` · `nothing-retired`
   */
  request(request: RebuildRequest): Promise<Rebuild> {
    return this.#ask((is) => requestRebuild(is.rebuild, request, existing(is), this.#running.runtime.clock.now()));
  }

  /** Asks to stop the rebuild and to drop the candidate. A version without a live generation then begins again. */
  discard(): Promise<Rebuild> {
    return this.#ask((is) => requestDiscard(is.rebuild, existing(is)));
  }

  /** Drops the retired generation, and the generations of other versions that no longer run. */
  async dropOld(): Promise<void> {
    const { catalogues } = this.#running;
    const own = await catalogues.change(dropRetired);
    if (own.live !== undefined) await this.#dropUnusedVersions(await catalogues.all(), UNUSED_AFTER_MS);
    this.#wake.abort();
  }

  async #ask(to: (is: Generations) => Rebuild): Promise<Rebuild> {
    const { rebuild } = await this.#running.catalogues.change((is) => ({ ...is, rebuild: to(is) }));
    this.#wake.abort();
    return rebuild;
  }

  async #run(): Promise<void> {
    const { runtime, parking } = this.#running;
    while (!this.#stopping.signal.aborted) {
      this.#wake = new AbortController();
      const state = await this.#reconcile().catch((error: unknown) => {
        runtime.logger.warn({ err: error, group: parking.group }, 'generations of a view not looked after');
        return 'watchful';
      });
      const clock = state === 'settled' ? pollingClock(runtime.clock) : runtime.clock;
      await clock.sleep(state === 'busy' ? BUSY_POLL_MS : IDLE_POLL_MS, this.#wake.signal);
    }
  }

  /**
   * Reconciles once.
   * @returns `watchful` beside another version's generation: each version must go on noting that it is in use
   */
  async #reconcile(): Promise<'busy' | 'watchful' | 'settled'> {
    const { view, catalogues, runtime } = this.#running;
    const noted = (is: Generations) => noteUse(is, runtime.clock.now());
    const all = await catalogues.all();
    const seen = all.get(view.version) ?? noGenerations;
    let own = noted(seen) === seen ? seen : await catalogues.change(noted);
    await this.#consume(own.live !== undefined);
    if (hasWork(own)) own = await this.#build();
    await this.#consume(own.live !== undefined);
    await reconcileSqlView(this.#running, all.set(view.version, own)).catch((error: unknown) =>
      runtime.logger.warn({ err: error, group: this.#running.parking.group }, 'SQL view not brought up to date'),
    );
    if (own.live !== undefined) await this.#dropUnusedVersions(all, KEEP_UNUSED_VERSION_MS);
    await this.#purge(all);
    if (own.live === undefined || hasWork(own)) return own.rebuild.error ? 'watchful' : 'busy';
    return [...all].every(([version, each]) => version === view.version || isEmpty(each)) ? 'settled' : 'watchful';
  }

  async #consume(wanted: boolean): Promise<void> {
    if (wanted) {
      this.#consumer ??= await startConsumer(this.#running);
      return this.#onReady();
    }
    await this.#consumer?.stop();
    this.#consumer = undefined;
  }

  /** Carries out the requested build or discard, unless another process has the claim. */
  async #build(): Promise<Generations> {
    const { catalogues, runtime } = this.#running;
    const holder = runtime.random.id();
    const claimed = await catalogues.change((is) => claim(is, holder, runtime.clock.now()));
    if (claimed.builder?.holder !== holder) return claimed;
    let failure: { error: unknown } | undefined;
    try {
      if (claimed.rebuild.state === 'running')
        await new Build(this.#running, holder, this.#stopping.signal).run(claimed);
    } catch (error) {
      if (!(error instanceof BuildInterrupted)) failure = { error };
    }
    if (failure) runtime.logger.warn({ err: failure.error, group: this.#running.parking.group }, 'view not built');
    return catalogues.change((is) => {
      if (is.builder?.holder !== holder) return is;
      const now = runtime.clock.now();
      return release(discardCandidate(failure ? withFailure(is, failure.error, now) : is, now), holder);
    });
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

  async #purge(all: Map<number, Generations>): Promise<void> {
    const { store, catalogues } = this.#running;
    const dropped = [...all].flatMap(([version, { garbage }]) =>
      garbage.map((generation) => ({ version, generation })),
    );
    for (const { version, generation } of dropped) {
      while (await store.purge(generation)) if (this.#stopping.signal.aborted) return;
      await catalogues.change((is) => forgetGarbage(is, generation), version);
    }
  }
}

function checkIndexes({ name, version, by, indexes }: RunningView['view'], stored: Generations): void {
  const refuse = (what: string) =>
    refuseDeclaration(
      `version ${version} of the view ${name} is stored with ${what}: raise its version to change that`,
    );
  if (stored.by.toSorted().join() !== by.toSorted().join()) refuse(`by: [${stored.by.join(', ')}]`);
  if ((stored.indexes ?? []).join() !== indexNamesOf(indexes).join())
    refuse(stored.indexes ? `the indexes [${stored.indexes.join(', ')}]` : 'no sort, search or totals');
}

function existing({ candidate, retired }: Generations) {
  return { candidate: candidate !== undefined, retired: retired !== undefined };
}

/** Records a build's failure. The first build of a version never gives up, because nothing can be read without it. */
function withFailure(is: Generations, error: unknown, now: number): Generations {
  const failure = {
    code: error instanceof CodedError ? error.code : 'internal',
    detail: errorMessage(error),
    canRetry: is.live === undefined || isOutage(error),
  };
  return { ...is, rebuild: recordFailure(is.rebuild, failure, now) };
}
