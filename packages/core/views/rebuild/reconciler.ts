import type { Stoppable } from '@tradewind/chassis/service.ts';
import { startConsumer } from '../consumer/consumer.ts';
import { groupOf } from '../declared-view.ts';
import type { RunningView } from '../running-view.ts';
import { BuildInterrupted } from './attempt.ts';
import { Build, clearParked } from './build.ts';
import { checkCode } from './changed-code.ts';
import type { Comparison } from './compare.ts';
import {
  claim,
  discardCandidate,
  dropIfUnusedSince,
  dropRetired,
  hasWork,
  isEmpty,
  LEASE_MS,
  noGenerations,
  noteUse,
  release,
  UNUSED_AFTER_MS,
  type Generations,
} from './generations.ts';
import type { RebuildLease, Pace, Rebuildable } from './port.ts';
import { reconcileSqlView } from './publish.ts';
import { Respelling } from './respelling.ts';
import type { ExistingGenerations } from './state.ts';
import { RebuildWorker } from './worker.ts';
import { noteOvertaken, reviewBuild } from './view-gaps.ts';

/**
 * How long the start waits for a view's first build. A small view is then ready, and a large one must not hold up the
 * service's other parts.
 */
const START_WAIT_MS = 2_000;
/** How long an unused version's generation is kept. Until then, a release that is rolled back only has to catch up. */
export const KEEP_UNUSED_VERSION_MS = 24 * 3_600_000;

type Rebuild = Generations['rebuild'];

/**
 * The generations of a declared view. It reconciles the store with the view's catalogues: builds, switches and deletes
 * generations, and runs the consumer once this version has a live one.
 */
export class RebuildReconciler implements Rebuildable<Comparison> {
  readonly worker: RebuildWorker<Comparison>;
  readonly #running: RunningView;
  readonly #respelling: Respelling;
  #consumer: Stoppable | undefined;
  #onReady: () => void = () => undefined;

  constructor(running: RunningView) {
    const { log, parking, runtime } = (this.#running = running);
    this.worker = new RebuildWorker(this, { log, lot: parking.lot, group: parking.group, ...runtime });
    this.#respelling = new Respelling(running);
  }

  /**
   * Starts reconciling.
   * @throws CodedError `declaration-invalid` if the code or an index has changed and the version has not
   */
  async start(): Promise<void> {
    const { catalogues, runtime } = this.#running;
    const stored = await noteOvertaken(this.#running, await checkCode(this.#running, await catalogues.own()));
    // The review may ask another service, which must not hold up the start.
    if (stored.live !== undefined) reviewBuild(this.#running, stored).catch(() => undefined);
    const ready = new AbortController();
    this.#onReady = () => ready.abort('ready');
    if (stored.live !== undefined) await this.#consume(true);
    this.worker.start();
    await runtime.clock.sleep(START_WAIT_MS, ready.signal);
  }

  async stop(): Promise<void> {
    await this.worker.stop();
    await this.#consume(false);
  }

  async change(to: (is: Rebuild, there: ExistingGenerations) => Rebuild): Promise<Rebuild> {
    return (await this.#running.catalogues.change((is) => ({ ...is, rebuild: to(is.rebuild, existing(is)) }))).rebuild;
  }

  /** Drops the retired generation, and the generations of other versions that no longer run. */
  async dropRetired(): Promise<void> {
    const { catalogues } = this.#running;
    const own = await catalogues.change(dropRetired);
    if (own.live !== undefined) await this.#dropUnusedVersions(await catalogues.all(), UNUSED_AFTER_MS);
  }

  /** @returns `watchful` beside another version's generation: each version must go on noting that it is in use */
  async reconcile(work: () => Promise<void>, signal: AbortSignal): Promise<Pace> {
    const { view, catalogues, runtime } = this.#running;
    const noted = (is: Generations) => noteUse(is, runtime.clock.now());
    const all = await catalogues.all();
    const seen = all.get(view.version) ?? noGenerations;
    let own = noted(seen) === seen ? seen : await catalogues.change(noted);
    await this.#consume(own.live !== undefined);
    if (hasWork(own)) own = await work().then(() => catalogues.own());
    await this.#consume(own.live !== undefined);
    await reconcileSqlView(this.#running, all.set(view.version, own)).catch((error: unknown) =>
      runtime.logger.warn({ err: error, group: this.#running.parking.group }, 'SQL view not brought up to date'),
    );
    if (own.live !== undefined) await this.#dropUnusedVersions(all, KEEP_UNUSED_VERSION_MS);
    await this.#running.catalogues.purge(all, signal);
    await this.#respelling.runIfDue(own, signal);
    if (own.live === undefined || hasWork(own)) return own.rebuild.error ? 'watchful' : 'busy';
    return [...all].every(([version, each]) => version === view.version || isEmpty(each)) ? 'settled' : 'watchful';
  }

  /** Takes the build lease, which each change of its holder renews. */
  async claim(): Promise<RebuildLease<Comparison> | undefined> {
    const { catalogues, runtime } = this.#running;
    const holder = runtime.random.id();
    const claimed = await catalogues.change((is) => claim(is, holder, runtime.clock.now()));
    if (claimed.builder?.holder !== holder) return undefined;
    const change = (to: (is: Generations) => Generations) =>
      catalogues.change((is) => {
        if (is.builder?.holder !== holder) throw new BuildInterrupted();
        const now = runtime.clock.now();
        return to({ ...is, usedAt: now, builder: { ...is.builder, until: now + LEASE_MS } });
      });
    return {
      state: claimed.rebuild.state,
      isFirst: claimed.live === undefined,
      change: (to) => change((is) => ({ ...is, rebuild: to(is.rebuild) })),
      build: (attempt) => new Build(this.#running, attempt, change).run(claimed),
      discard: (now) => change((is) => discardCandidate(is, now)),
      release: () => catalogues.change((is) => release(is, holder)),
    };
  }

  async #consume(wanted: boolean): Promise<void> {
    if (wanted) {
      this.#consumer ??= await startConsumer(this.#running);
      return this.#onReady();
    }
    await this.#consumer?.stop();
    this.#consumer = undefined;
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

function existing({ candidate, retired }: Generations) {
  return { candidate: candidate !== undefined, retired: retired !== undefined };
}
